import { isReactNative } from '../base/environment.js'

/**
 * Depending on its version, React Native's `URL` throws when asked for these parts, or appends a slash to them.
 * @param {string} url @returns {{ origin: string, pathname: string, search: string }}
 */
function parse(url) {
  if (!isReactNative) return new URL(url, url?.startsWith('/') ? globalThis.location?.href : undefined)
  const [, origin, pathname, search] = /^(https?:\/\/[^/?#]+)([^?#]*)([^#]*)/i.exec(url) ?? []
  if (!origin) throw new TypeError('nodes must be http(s) URLs')
  return { origin: origin.toLowerCase(), pathname, search }
}

/**
 * A node's address, to which paths are appended. It has a path of its own where a proxy serves the node under one.
 * @param {string} url
 */
export function addressOf(url) {
  const { origin, pathname } = parse(url)
  return origin + pathname.replace(/\/+$/, '')
}

/**
 * Returns the application's URLs without those that cannot be a node's, and throws if none is left.
 * @param {string[]} urls
 */
export function usableNodes(urls) {
  const given = [urls].flat().map(String)
  const usable = given.filter(url => {
    try {
      return /^https?:/.test(addressOf(url))
    } catch {
      return false
    }
  })
  const others = JSON.stringify(given.filter(url => !usable.includes(url)))
  const problem = `nodes must be URLs that begin with http:// or https://, not ${others}`
  if (!usable.length) throw new TypeError(problem)
  if (usable.length < given.length) console.warn(`Roost: ${problem}`)
  return usable
}

/**
 * Clusters under different paths of one origin must not share a store.
 * @param {string[]} nodes
 */
export function storeName(nodes) {
  const [path, other] = new Set(nodes.map(node => new URL(`${addressOf(node)}/roost`).pathname.slice(1)))
  return other ? 'roost' : path
}

/**
 * The part of a file's address that is the same at every node.
 * @param {string} url
 */
export function filePath(url) {
  const { pathname, search } = parse(url)
  return pathname.slice(pathname.lastIndexOf('/files/')) + search
}

const hasTLS = (/** @type {string} */ url) => /^https:/i.test(url)

/**
 * Options for a request, which would follow a redirect from TLS to plain HTTP, with a password in the body.
 * @param {string} node @returns {{ redirect?: 'error' }}
 */
export const redirectsOf = node => (hasTLS(node) ? { redirect: 'error' } : {})

/**
 * The nodes of the cluster in the order in which this client tries them: drawn at random, so that those who leave one
 * node don't all go to the same other. Those that the application named come before those that a node told of, which
 * may have addresses that can't be reached from here.
 */
export class Nodes {
  /** @type {string[]} */
  #ordered = []
  /** @type {string[] | null} The application's URLs get their order at first use, and not while React renders. */
  #given
  #current = 0
  #preferred = 0
  /** The application has named only URLs with TLS, so no other is used. */
  #needsTLS

  /** @param {string[]} urls @param {() => number} random as `Math.random` */
  constructor(urls, random) {
    this.random = random
    /** The one that the application named first: for links that people pass on. */
    this.home = urls.map(addressOf)[0]
    this.#needsTLS = urls.map(addressOf).every(hasTLS)
    this.#given = urls
  }

  get #urls() {
    const given = this.#given
    this.#given = null
    if (given) this.learn(given)
    return this.#ordered
  }

  get current() {
    return this.#urls[this.#current]
  }

  /** All of them, the current one first. */
  get all() {
    return [...this.#urls.slice(this.#current), ...this.#urls.slice(0, this.#current)]
  }

  /** All of them for an HTTP request, beginning with the one that has answered last. */
  get forRequests() {
    return [...this.#urls.slice(this.#preferred), ...this.#urls.slice(0, this.#preferred)]
  }

  /** @param {string} node */
  prefer(node) {
    this.#preferred = this.#urls.indexOf(node)
  }

  /** Makes the node that has answered last the current one. */
  followRequests() {
    this.#current = this.#preferred
  }

  /** @param {number} places after the current one */
  after(places) {
    return this.#urls[(this.#current + places) % this.#urls.length]
  }

  /** @param {string} url the connected node's own, which may be a second name for the current one */
  tryLast(url) {
    const last = addressOf(url)
    if (last === this.current || !this.#urls.includes(last)) return
    this.#ordered = [...this.all.filter(each => each !== last), last]
    this.#preferred = this.#current = 0
  }

  next(places = 1) {
    this.#preferred = this.#current = (this.#current + places) % this.#urls.length
  }

  /**
   * A file's address as a node has given it, with that node's path: a proxy may strip it without the node knowing.
   * A proxy may also add TLS, so an address that lacks it is replaced.
   * @param {string} url
   */
  complete(url) {
    const path = filePath(url)
    if (this.#needsTLS && !hasTLS(url)) return this.forRequests[0] + path
    const node = this.#urls.find(node => parse(node).origin + path === url)
    return node ? node + path : url
  }

  /** @param {string[]} urls */
  learn(urls) {
    const allowed = urls.map(addressOf).filter(url => hasTLS(url) || !this.#needsTLS)
    const fresh = new Set(allowed.filter(url => !this.#urls.includes(url)))
    const drawn = [...fresh].map(url => ({ url, place: this.random() }))
    this.#urls.push(...drawn.sort((a, b) => a.place - b.place).map(({ url }) => url))
  }
}
