// Everything that can be changed, and the check that no route or frame is missing from it.
//
// An entry is a function of an `Office` and of the entry's name. It prepares what the change needs, and returns the
// function that makes the change. Changes run side by side and in any order, so none may depend on another.

import { readFileSync } from 'node:fs'
import { ACCOUNT_CHANGES, PROFILE_CHANGES } from './account-changes.mjs'
import { CONVERSATION_CHANGES } from './conversation-changes.mjs'
import { MESSAGE_CHANGES } from './message-changes.mjs'

export const CHANGES = { ...PROFILE_CHANGES, ...ACCOUNT_CHANGES, ...CONVERSATION_CHANGES, ...MESSAGE_CHANGES }

/** The routes and frames that no change plays, by the reason. */
const NOT_PLAYED = {
  'It stores nothing.': [
    'POST /api/qr-code', 'POST /api/login/begin', 'POST /admin/login/begin', 'POST /api/password-reset/preview', 'ping',
  ],
  'It needs a provider with a login page. It creates a token and an account, as played routes do.': [
    'POST /api/login/finish', 'POST /admin/login/finish',
  ],
  'It creates a token and a device, as a played login and its session do.': [
    'POST /api/me/link-codes', 'PUT /api/me/link-codes/{link_id}', 'DELETE /api/me/link-codes/{link_id}',
    'POST /api/link', 'POST /api/link/token',
  ],
  'It spends a sign-up link and promotes a user, as played routes do.': ['POST /api/invites/{code}/admin'],
  'It needs a web site. It creates an upload that nobody sees before it is sent.': ['POST /api/previews'],
  'It decides only what is sent to push services and webhooks, which no SDK shows.': [
    'PUT /api/devices/{device_id}/push', 'DELETE /api/devices/{device_id}/push',
    'POST /admin/hooks/{name}/pause', 'POST /admin/hooks/{name}/resume',
  ],
  'It decides only which credentials the nodes accept.': [
    'POST /admin/keys/rotate', 'DELETE /admin/keys/{key_id}', 'token',
    'POST /admin/apikeys', 'POST /admin/apikeys/{key}/rotate', 'DELETE /admin/apikeys/{key}',
    'POST /admin/take-over', 'DELETE /admin/conversations/{conversation_id}/invites/{invite}',
  ],
  'It moves leaders and replicas, as the faults do, and changes no data.': [
    'POST /admin/drain', 'POST /admin/replication', 'POST /admin/leave', 'POST /admin/remove',
  ],
  'Only `roost backup`, `export` and `import` may use it, and the faults run those commands.': [
    'POST /admin/data/begin', 'POST /admin/data/read', 'POST /admin/data/losses', 'POST /admin/data/piece',
    'PUT /admin/data/uploads/{file_id}', 'POST /admin/data/import', 'POST /admin/data/backed-up',
  ],
  'It changes only what its own session is sent. The SDKs send it when chats are opened.': ['describe', 'focus', 'subscribe'],
  'It only reads. The SDKs send it at the start of each session.': ['overview'],
  'It is only passed on to other sessions, and the guarantee excepts typing and calls.': [
    'typing', 'call.alive', 'call.signal',
  ],
  'It only asks the writer of a streamed answer for something.': ['stop', 'resend'],
}

const reference = name => JSON.parse(readFileSync(new URL(`../../../Web/reference/${name}.json`, import.meta.url)))

const routes = ['openapi', 'admin/openapi'].flatMap(name => Object.entries(reference(name).paths))
  .flatMap(([path, methods]) => Object.keys(methods).map(method => `${method.toUpperCase()} ${path}`))
  .filter(route => /^(POST|PUT|PATCH|DELETE) /.test(route))
const frames = reference('asyncapi').operations.fromClient.messages.map(({ $ref }) => $ref.split('/client.')[1])
const listed = Object.values(NOT_PLAYED).flat()

/** What is neither played nor listed, and what is listed without need. @param {Set<string>} played */
export function gapsInCoverage(played) {
  const wasPlayed = name => {
    const pattern = new RegExp(`^${name.replace(/\{\w+\}/g, '[^/]+')}(\\?.*)?$`)
    return [...played].some(each => pattern.test(each))
  }
  const all = [...new Set([...routes, ...frames])]
  return [
    ...all.filter(name => !wasPlayed(name) && !listed.includes(name))
      .map(name => `${name} is neither played nor listed in changes.mjs`),
    ...listed.filter(name => wasPlayed(name) || !all.includes(name))
      .map(name => `${name} is listed in changes.mjs, but it is played or does not exist`),
  ]
}
