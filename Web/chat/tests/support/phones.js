import { signUp } from '../../../../Clients/JavaScript/test/support/clients.js'
import { Cluster } from '../../../../Clients/JavaScript/test/support/cluster.js'
import { Browser, Key } from './browser.js'

/** In the page. */
const BYTES = async kind => [...(await client.call.stats()).values()]
  .find(each => each.type === 'inbound-rtp' && each.kind === kind)?.bytesReceived ?? 0

/** Somebody's device in a call: a browser with a fake microphone and a small fake camera. */
export class Phone {
  /** @param {Browser} page */
  constructor(page) { this.page = page }

  /** @param {{ username: string }} user */
  async signIn({ username }) {
    const { page } = this
    await page.type('[name=username]', username)
    await page.type('[name=password]', 'correct horse battery' + Key.Enter)
    await page.see('#app')
    await page.run(async () => {
      const { roost } = await import('/base/roost.js')
      globalThis.client = roost
      const { mediaDevices } = navigator
      const open = mediaDevices.getUserMedia.bind(mediaDevices)
      // Filtering sound and drawing frames is what makes a call expensive.
      const raw = { echoCancellation: false, noiseSuppression: false, autoGainControl: false }
      const small = { width: 160, height: 120, frameRate: 3 }
      mediaDevices.getUserMedia = ({ audio, video }) => open({ audio: audio && raw, video: video && small })
      mediaDevices.getDisplayMedia = () => open({ video: small })
      // A browser without a screen may refuse the real lock.
      const locks = globalThis.wakeLocks = new Set()
      const request = () => {
        const lock = { release: () => locks.delete(lock) }
        locks.add(lock)
        return Promise.resolve(lock)
      }
      Object.defineProperty(navigator, 'wakeLock', { value: { request } })
    })
    await page.until(() => client.status === 'online')
  }

  /** Presses the button with this name. */
  press(name) { return this.page.click(`button[aria-label="${name}"]`) }

  async reaches(state) {
    await this.page.until(state => client.call?.state === state, state).catch(async ({ message }) => {
      const found = await this.page.run(() => `${client.call?.state} (${client.call?.ending})`)
      throw new Error(`the call is ${found}, not ${state}: ${message}`)
    })
  }

  /** Waits until more bytes of each kind have arrived than there are now. */
  async receives(...kinds) {
    await this.reaches('connected')
    for (const kind of kinds) {
      const before = await this.page.run(BYTES, kind)
      await this.page.until(`async (kind, before) => await (${BYTES})(kind) > before`, kind, before)
    }
  }

  /** Waits until the other side's picture is drawn. */
  seesVideo() { return this.page.until(() => $('.call .remote:not([hidden])')?.videoWidth > 0) }

  /** The two candidates that carry the media. Only Chromium tells them. */
  candidates() {
    return this.page.run(async () => {
      const stats = await client.call.stats()
      const pair = stats.get([...stats.values()].find(({ type }) => type === 'transport').selectedCandidatePairId)
      return [pair.localCandidateId, pair.remoteCandidateId].map(id => stats.get(id))
    })
  }

  /** Waits until this side's name in ICE is another than `before`, and returns it. Each restart makes a new one. */
  iceName(before = '') {
    return this.page.until(async before => {
      const transport = [...(await client.call.stats()).values()].find(({ type }) => type === 'transport')
      return transport.iceLocalUsernameFragment !== before && transport.iceLocalUsernameFragment
    }, before)
  }
}

/** Starts a cluster in which Ann and Bob have a chat. `open` gives one of them a device that shows it. */
export async function startPhones(port, nodes, calls) {
  // With several browsers, a busy machine can take seconds to answer.
  const timing = { http_timeout_ms: 60_000 }
  const cluster = await Cluster.start(port, { nodes, config: { partitions: 2, timing, calls } })
  const [ann, bob] = await Promise.all(['ann', 'bob'].map(name => signUp(cluster.urls, name)))
  await ann.connect()
  await (await ann.openDirect(bob.me.id)).send('Can we talk?')
  const users = { ann: ann.me, bob: bob.me }
  await Promise.all([ann.close(), bob.close()])
  const phones = []
  return {
    async open(name, node, engine) {
      const phone = new Phone(await Browser.open(cluster.urls[node], 'en-US', engine))
      phones.push(phone)
      await phone.signIn(users[name])
      await phone.page.click('roost-conversation')
      return phone
    },
    /** Resolves when the phone has noticed. */
    async killNodeOf({ page }) {
      const node = await page.run(() => {
        client.on('status', () => { globalThis.hasLostNode = true })
        return client.nodes[0]
      })
      cluster.kill(cluster.urls.indexOf(node))
      await page.until(() => globalThis.hasLostNode)
    },
    async stop() {
      await Promise.all(phones.map(({ page }) => page.close()))
      await cluster.stop()
    },
  }
}

export const all = (phones, work) => Promise.all(phones.map(work))
