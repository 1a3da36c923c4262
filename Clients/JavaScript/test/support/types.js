// Never run: `npm run types` checks by it that what is written has the types that `client.d.ts` declares.
import { RoostError } from '../../client/base/errors.js'
import { Roost } from '../../client/api/roost.js'

/** @type {new (options?: import('../../client').RoostOptions) => import('../../client').Roost} */
export const client = Roost
/** @type {new (...parts: any) => import('../../client').RoostError} */
export const error = RoostError
