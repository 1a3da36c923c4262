import { roost } from './roost.js'

const RETRY_MS = 2000

/**
 * Loads something again whenever the client says that it may have changed. Loads never overlap, and one that fails is
 * repeated while there is a connection. Returns a function that asks for a load.
 * @param {'settings' | 'team'} event @param {() => Promise<unknown>} load
 * @param {Node} node which shows it. The following ends once it has left the page
 */
export function keepCurrent(event, load, node) {
  let isDue = false
  let isLoading = false
  const stop = roost.on(event, reload)
  return reload

  async function reload() {
    if (!node.isConnected) return stop()
    isDue = true
    if (isLoading) return
    isLoading = true
    while (isDue && node.isConnected) {
      isDue = false
      await load().catch(async () => {
        await new Promise(resolve => setTimeout(resolve, RETRY_MS))
        isDue ||= roost.status === 'online'
      })
    }
    isLoading = false
  }
}
