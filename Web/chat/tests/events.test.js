import assert from 'node:assert/strict'
import { test } from 'node:test'
import { peaks } from '../conversation/attachments/waveform.js'
import { speak } from '../base/language.js'
import { namesakesIn, sentencesOf } from '../base/text/events.js'
import { wordsOf } from './support/languages.js'

speak('en', wordsOf('en'))

const [ann, bob, cem] = ['Ann', 'Bob', 'Cem'].map(name => ({ id: name, name }))
const members = (sender, more) => sentencesOf({ kind: 'members', sender, added: [], removed: [], roles: [], ...more })
const settings = changed => sentencesOf({ kind: 'conversation', sender: ann, changed })

test('who came and went is put in words', () => {
  assert.deepEqual(members(bob, { added: [bob], roles: [{ user: bob, role: 'member' }] }), ['Bob joined'])
  assert.deepEqual(members(ann, { added: [bob, cem] }), ['Ann added Bob and Cem'])
  assert.deepEqual(members(null, { removed: [bob] }), ['The operator removed Bob'])
  assert.deepEqual(members(ann, { removed: [ann], roles: [{ user: bob, role: 'owner' }] }),
    ['Ann left', 'Bob is now the owner'])
  assert.deepEqual(members(ann, { roles: [{ user: bob, role: 'member' }] }), ['Bob is no longer an admin'])
})

test('an owner who was named is shown with the admin who did it', () => {
  assert.deepEqual(members(ann, { roles: [{ user: bob, role: 'owner' }] }), ['Bob is now the owner (set by Ann)'])
})

test('guests are marked, and namesakes get their usernames', () => {
  assert.deepEqual(members(ann, { added: [{ ...bob, guest: true }] }), ['Ann added Bob (guest)'])
  const [first, second] = ['ann1', 'ann2'].map(id => ({ id, username: id, name: 'Ann' }))
  const event = { kind: 'members', sender: second, added: [second], removed: [], roles: [] }
  assert.deepEqual(sentencesOf(event, bob.id, namesakesIn(event, [first, bob])), ['Ann (\u2068@ann2\u2069) joined'])
  assert.deepEqual(namesakesIn(event, [second, bob]), [])
})

test('so is each setting, also one that was turned off, replaced since, or stored by version 1.0', () => {
  assert.deepEqual(settings({ name: 'Tea', avatar: null }), ['Ann named the group “Tea”', 'Ann removed the photo'])
  assert.deepEqual(settings({ name: undefined, avatar: undefined }), ['Ann renamed the group', 'Ann changed the photo'])
  assert.deepEqual(settings({ slowSeconds: 0, ttl: null }),
    ['Slow mode is off (set by Ann)', 'New messages no longer disappear (set by Ann)'])
  assert.deepEqual(settings({}), ['Ann changed the group'])
})

test('a waveform of any length gives as many bars as are wanted, and loses no peak', () => {
  assert.deepEqual(peaks([1, 9, 2, 3, 0, 0, 7], 3), [9, 3, 7])
  assert.deepEqual(peaks([4, 8], 4), [4, 4, 8, 8])
  assert.deepEqual(peaks([], 2), [0, 0])
})
