import { html } from '../draw/elements.js'
import { isLoopback } from '../model/admin.js'
import { command } from './command.js'

/**
 * Another node's dashboard, and the way there where it may listen on its own loopback only.
 * @param {import('../model/look.js').NodeLook} node
 * @param {string} [page]
 */
export function elsewhere({ id, host, adminPort }, page = '') {
  if (!adminPort) return null
  const isFar = isLoopback(location.hostname) && !isLoopback(host)
  const name = isFar ? 'localhost' : isLoopback(host) ? location.hostname : host.includes(':') ? `[${host}]` : host
  const address = `${location.protocol}//${name}:${adminPort}/`
  return [
    html.a({ href: address + page }, `${id} at ${address}`),
    isFar && command(`ssh -L ${adminPort}:localhost:${adminPort} ${host}`),
  ]
}
