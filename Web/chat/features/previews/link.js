import { targetOf } from '../../base/text/links.js'
import { isMapLink } from '../../base/text/map-link.js'
import { parse } from '../../base/text/parse.js'

/**
 * The address as the browser would open it, or null unless it is one of the web.
 * @param {string} address
 */
export function webAddress(address) {
  try {
    const url = new URL(address)
    return ['http:', 'https:'].includes(url.protocol) ? url : null
  } catch {
    return null
  }
}

/**
 * Where the first link of a text leads, or null. A link with a password is not given to the node to be opened.
 * @param {string} text
 */
export function firstLink(text) {
  const link = parse(text).find(({ kind }) => kind === 'link')
  const address = link && targetOf(link.text)
  const url = address && webAddress(address)
  return url && !url.username && !url.password && !isMapLink(url.href) ? address : null
}
