/** How long a worker may take to load a script. */
export const LOAD_PATIENCE_MS = 30_000
const PAUSE_AFTER_FAILURE_MS = 5000

const same = (/** @type {string} */ text) => text
const rules = { createScriptURL: same, createHTML: same }
/** @type {typeof rules | undefined} */
let policy
/** For pages that demand Trusted Types. The policy sees only the addresses of workers and the names of entities. */
export const trusted = () => policy ??= Reflect.get(globalThis, 'trustedTypes')?.createPolicy('roost', rules) ?? rules

/** @type {Map<string, number>} When each script last failed to load. */
const failedAt = new Map()

/**
 * Starts a worker, and waits for the first message, by which it says that it is ready.
 * @param {URL} script
 */
export async function startWorker(script) {
  const sinceFailure = performance.now() - (failedAt.get(script.href) ?? -Infinity)
  if (sinceFailure < PAUSE_AFTER_FAILURE_MS) throw new Error('the worker has just failed to load')
  // A worker's script must have the origin of the page, but it may import from another.
  const address = script.origin === location.origin ? script.href
    : URL.createObjectURL(new Blob([`import ${JSON.stringify(script)}`], { type: 'text/javascript' }))
  try {
    const started = new Worker(trusted().createScriptURL(address), { type: 'module' })
    await nextMessage(started, LOAD_PATIENCE_MS)
    return started
  } catch (error) {
    failedAt.set(script.href, performance.now())
    throw error
  } finally {
    URL.revokeObjectURL(address)
  }
}

/**
 * Ends the worker if it fails or takes too long.
 * @param {Worker} sender @param {number} patience @returns {Promise<any>}
 */
export function nextMessage(sender, patience) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(giveUp, patience)
    sender.onerror = giveUp
    sender.onmessage = ({ data }) => {
      clearTimeout(timer)
      resolve(data)
    }

    function giveUp() {
      clearTimeout(timer)
      sender.terminate()
      reject(new Error('the worker has not answered'))
    }
  })
}
