import { environment } from '../../client/base/environment.js'
import { Roost } from '../../client/api/roost.js'

let count = 0

/**
 * A client of an account of its own, so that tests don't see each other's messages; or of somebody who has one (`as`).
 * @param {string[]} nodes @param {string | null} name @param {Record<string, any>} options
 */
export async function signUp(nodes, name, { as = null, world = environment(), ...options } = {}) {
  const client = new Roost({ nodes, ...options }, world)
  const username = as ?? `${name}${process.pid}x${++count}`
  for (let attempt = 1; ; attempt++) {
    try {
      await client[attempt % 2 && !as ? 'register' : 'login'](username, 'correct horse battery')
      return client
    } catch (error) {
      // Nodes were killed a moment ago, or the machine is busy: whether there is an account may be unknown.
      if (attempt === 10) throw error
    }
  }
}

/** Resolves when what is shown fulfils the condition, or what a test has heard in the meantime. */
export function until(live, condition, { within = 60_000 } = {}) {
  return new Promise((resolve, reject) => {
    const look = () => {
      if (!condition(live)) return
      end()
      resolve(live)
    }
    const end = () => {
      ignoreChanges()
      clearInterval(looks)
      clearTimeout(timer)
    }
    const ignoreChanges = live.on('change', look)
    const looks = setInterval(look, 20)
    const timer = setTimeout(() => {
      end()
      reject(new Error(`not in ${within} ms: ${condition}\n${JSON.stringify(live.getSnapshot(), null, 1).slice(0, 3_000)}`))
    }, within)
    look()
  })
}
