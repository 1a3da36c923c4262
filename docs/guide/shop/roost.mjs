// All that a back end needs to work with Roost: sign tokens, call the server API, verify webhooks.
import { createHash, createHmac, timingSafeEqual } from 'node:crypto'
import { readFileSync } from 'node:fs'

const config = JSON.parse(readFileSync('cluster.json', 'utf8'))
const [{ issuer, audience, secret }] = config.auth.issuers
export const [hook] = config.hooks
export const nodes = config.nodes.map(node => `http://${node.host}:${node.client_port}`)

/** A JSON Web Token that lets a user of the shop chat for an hour. */
export function chatToken(user) {
  const now = Math.floor(Date.now() / 1000)
  const claims = { iss: issuer, aud: audience, sub: user.id, name: user.name, iat: now, exp: now + 3600 }
  const encode = part => Buffer.from(JSON.stringify(part)).toString('base64url')
  const signed = `${encode({ alg: 'HS256', typ: 'JWT' })}.${encode(claims)}`
  return `${signed}.${createHmac('sha256', secret).update(signed).digest('base64url')}`
}

/** Calls the server API at the first node that works. */
export async function call(method, path, body) {
  const request = { method, body: JSON.stringify(body), headers: { authorization: `Bearer ${process.env.ROOST_KEY}` } }
  for (const node of nodes) {
    const response = await fetch(node + path, { ...request, signal: AbortSignal.timeout(10_000) }).catch(() => null)
    if (response?.ok) return response.json()
    if (response?.status < 500) {
      throw Object.assign(new Error(`${path}: ${await response.text()}`), { status: response.status })
    }
  }
  throw new Error('no node of Roost answers')
}

/** The events of a webhook, or null if it does not come from Roost. See https://www.standardwebhooks.com. */
export function verifiedEvents(headers, body) {
  const { 'webhook-id': id, 'webhook-timestamp': time, 'webhook-signature': signatures = '' } = headers
  const key = Buffer.from(hook.secret.slice('whsec_'.length), 'base64')
  const expected = `v1,${createHmac('sha256', key).update(`${id}.${time}.${body}`).digest('base64')}`
  const isSigned = signatures.split(' ').some(given => timingSafeEqual(sha256(given), sha256(expected)))
  if (!isSigned || Math.abs(Date.now() / 1000 - time) > 300) return null
  const event = JSON.parse(body)
  return event.type === 'batch' ? event.data : [event]
}

/** The same UUID for the same text. */
export const idFrom = text =>
  sha256(text).toString('hex').replace(/(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, '$1-$2-8$3-8$4-$5')

const sha256 = text => createHash('sha256').update(text).digest()
