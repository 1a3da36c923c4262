import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { audited, deedOf, usersOf } from '../model/audit.js'

const [daniel, hana] = ['0f36235f-b688-5706-b6b3-759a5550e6dd', '183851d1-5e40-56cd-99d1-e435bd09f7bc']
const names = new Map([[daniel, 'daniel'], [hana, '花子']])

/** @param {string} call @param {object} [fields] */
function words(call, fields) {
  const [method, path] = call.split(' ')
  const { subject, text } = audited({ method, path, by: 'loopback', from: '10.0.0.7', status: '200', ...fields }, names)
  return subject + text
}

test('every call of the admin port that is audited has its words', () => {
  const { paths } = JSON.parse(readFileSync(new URL('../../reference/admin/openapi.json', import.meta.url), 'utf8'))
  const calls = Object.entries(paths)
    .flatMap(([path, methods]) => Object.keys(methods).map((method) => ({ method: method.toUpperCase(), path })))
    .filter(({ method, path }) => method !== 'GET' || path.startsWith('/admin/data/'))
  assert.ok(calls.length > 25)
  assert.deepEqual(calls.filter((call) => !deedOf(call)), [])
  for (const { method, path } of calls) assert.doesNotMatch(words(`${method} ${path}`), /\/|undefined/)
})

for (const [call, fields, expected] of [
  [`POST /admin/users/${daniel}/disable`, {}, 'daniel was disabled'],
  [`DELETE /admin/users/${daniel}/tokens/1`, {}, 'daniel was disconnected from an agent'],
  [`PUT /admin/users/${daniel}/role`, { what: 'role=admin', by: 'eve' }, 'daniel was made an admin by eve'],
  ['POST /admin/users/%D8%B9%D9%84%D9%8A/password', {}, 'علي was given a new password'],
  ['POST /admin/users/%zz/password', { status: '404' }, '%zz could not be given a new password (status 404)'],
  ['POST /admin/users', { what: 'username=mary ann role=admin' }, 'mary ann was created as an admin'],
  ['POST /api/register', { what: 'role=admin username=zoe', by: hana }, 'zoe was registered as an admin by 花子'],
  [
    'POST /admin/conversations/c/members',
    { what: `action=ban users=${daniel},${hana}` },
    'daniel and 花子 were banned from a conversation',
  ],
  [`DELETE /admin/users/${daniel}`, { what: 'messages=keep' }, 'daniel was deleted'],
  ['POST /admin/apikeys', { what: `apikey:shop/${hana} scope=write` }, 'The API key shop was created'],
  ['GET /metrics', { by: 'unknown', status: '401' }, 'A call from 10.0.0.7 was refused for a wrong or missing token'],
  [`PUT /api/team/people/${daniel}`, { what: 'guest=true', by: 'ann' }, 'daniel was made a guest by ann'],
  [`POST /api/team/people/${daniel}/removal`, { by: 'ann' }, 'daniel was removed from the team by ann'],
  ['PUT /api/team/ownerless/c', { what: `owner=${hana}`, by: 'ann' }, '花子 was made the owner of a group by ann'],
  ['POST /admin/later', {}, 'A change was made'],
]) {
  test(expected, () => assert.equal(words(call, fields), expected))
}

test('only the ids of users are looked up', () => {
  assert.deepEqual(usersOf({ method: 'POST', path: `/admin/users/${daniel}/logout`, by: 'eve' }), [daniel])
  assert.deepEqual(usersOf({ method: 'DELETE', path: `/admin/invites/${daniel}`, by: 'eve' }), [])
})
