import assert from 'node:assert/strict'
import { Buffer } from 'node:buffer'
import { createHmac } from 'node:crypto'

/** Does what `roost team setup` does, and returns the code of the setup link. */
export async function setUpTeam(cluster, settings) {
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(settings) }
  const response = await fetch(`${cluster.adminURLs[0]}/admin/team`, request)
  const answer = await response.json()
  assert.ok(response.ok, answer.detail)
  return answer.code
}

/** The code that an authenticator app shows next. Nodes take it already, and for at least a minute more. */
export function nextCode(secret) {
  const bits = [...secret.replace(/[ =]/g, '')]
    .map(letter => 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(letter).toString(2).padStart(5, '0')).join('')
  const key = Buffer.from(bits.match(/.{8}/g).map(byte => parseInt(byte, 2)))
  const step = Buffer.alloc(8)
  step.writeUInt32BE(Math.floor(Date.now() / 30_000) + 1, 4)
  const hash = createHmac('sha1', key).update(step).digest()
  return String((hash.readUInt32BE(hash[19] & 15) & 0x7fffffff) % 1e6).padStart(6, '0')
}
