// The Roost client for browsers and Node >= 20. `client.d.ts` has all there is; `client/roost.js` is where to begin reading.

export { RoostError } from './client/errors.js'
export { indexedDBStore } from './client/indexeddb-store.js'
export { memoryStore } from './client/memory-store.js'
export { Roost } from './client/roost.js'
