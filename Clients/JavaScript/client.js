// The Roost client for browsers and Node >= 20. `client.d.ts` has all there is; begin reading at `client/api/roost.js`.

export { RoostError } from './client/base/errors.js'
export { indexedDBStore } from './client/store/indexeddb-store.js'
export { memoryStore } from './client/store/memory-store.js'
export { Roost } from './client/api/roost.js'
