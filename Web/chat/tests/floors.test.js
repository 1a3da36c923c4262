import assert from 'node:assert/strict'
import { test } from 'node:test'
import { namedFeatures } from './support/feature-words.js'
import { readChat, violations } from './support/imports.js'

const chat = readChat()

test('each file imports only from its own floor or a lower one, and only the list of features names them', () => {
  assert.deepEqual(violations(chat), [])
})

test('each way to break the rules is found', () => {
  const sample = {
    'base/dom.js': '',
    'conversation/list.js': '',
    'features/a/register.js': '',
    'features/a/a.css': '',
    'features/b/register.js': "import '../a/register.js'",
    'shell/features.js': "import '../features/a/register.js'\nimport '../features/b/register.js'",
  }
  const found = changes => violations(new Map(Object.entries({ ...sample, ...changes }))).join('\n')
  assert.equal(found({}), '')
  for (const [path, text, problem] of [
    ['base/dom.js', "import { a } from '../conversation/list.js'", /from a higher floor/],
    ['base/dom.js', "/** @type {import('../conversation/list.js').List} */", /from a higher floor/],
    ['base/dom.css', '@import "../features/a/a.css";', /from a higher floor/],
    ['conversation/list.js', "await import('../features/a/register.js')", /from a higher floor/],
    ['conversation/list.js', "show('features/a/register.js')", /from a higher floor/],
    ['conversation/list.js', "export const styles = 'features/a/a.css'", /from a higher floor/],
    ['conversation/list.js', 'show(`shell/${name}.js`)', /from a higher floor/],
    ['conversation/list.js', "show('conversation/gone.js')", /is not there/],
    ['shell/page.js', 'show(`features/${name}/list.js`)', /is not there/],
    ['app.js', "import './features/a/register.js'", /names the feature a/],
    ['shell/frame.html', '<button data-show="features/a/register.js">', /names the feature a/],
    ['features/a/register.js', "load('features/b/register.js')", /a is in a circle/],
    ['features/c/register.js', '', /c is not in the list/],
    ['helpers/text.js', '', /on no floor/],
  ]) assert.match(found({ [path]: text }), problem, text)
})

test('the list, a message and the composer use no field or word of a feature', () => {
  assert.deepEqual(namedFeatures(chat), [])
})

test("a feature's word is found in their scripts, styles and markup", () => {
  for (const [path, before, after, feature] of [
    ['conversation/list/message-list.js', 'isPartial', 'rootSeq', 'threads'],
    ['conversation/list/read-mark.js', 'message.deleted', 'message.call', 'calls'],
    ['conversation/message/chat-message.js', 'editedAt', 'isPinned', 'pins'],
    ['conversation/composer/outgoing.js', '...parts', 'poll', 'polls'],
    ['conversation/styles/chat.css', '.replaces-form', 'roost-recorder', 'voice-notes'],
    ['shell/messenger.html', 'data-part="tray"', 'data-part="preview"', 'previews'],
    ['shell/messenger.html', 'data-do="reply"', 'data-do="thread"', 'threads'],
  ]) {
    const found = namedFeatures(new Map([[path, chat.get(path).replace(before, after)]]))
    assert.match(found.join('\n'), new RegExp(`names the feature ${feature}`), `${path}: ${after}`)
  }
})
