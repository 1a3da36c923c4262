import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { Bookmark } from '../client/store/bookmark.js'
import { countsAfter } from '../client/api/message-list.js'
import { People } from '../client/core/people.js'
import { seeing } from '../client/state/reading.js'
import { sendable } from '../client/session/sendable.js'
import { State } from '../client/state/state.js'
import { Views } from '../client/state/views.js'
import { vectors } from './support/vectors.js'

suite('vectors: frames', () => {
  const value = parts => JSON.parse(parts
    .map(part => (Array.isArray(part) ? part[0].repeat(part[1]) : part)).join('')
    .replace(/NaN|Infinity/g, '1e999'))

  for (const { name, content, written, refused } of vectors('frames')) {
    test(name, () => {
      const { operation, error } = sendable({ op: 'send', id: 'm', conversation_id: 'c', content: value(content) })
      assert.equal(error?.code, refused)
      if (written) assert.deepEqual(operation.content, value(written))
    })
  }
})

suite('vectors: start', () => {
  for (const { name, start, known, frames, expect } of vectors('start')) {
    test(name, () => {
      const bookmark = new Bookmark(start)
      if (known) bookmark.guess(known.map(sent_at => ({ last_message: { sent_at } })))
      for (const frame of frames) bookmark.receive(frame)
      assert.equal(bookmark.start, expect)
    })
  }
})

for (const file of ['conversations', 'threads', 'polls']) suite(`vectors: ${file}`, () => {
  const blank = {
    id: 'c', type: 'group', name: 'Tea', created_at: '2026-01-01T00:00:00Z', member_count: 2,
    members: [{ user_id: 'ann', role: 'member' }, { user_id: 'bob', role: 'owner' }],
    last_seq: 0, read_seq: 0, cleared_to: 0, unread: 0, mentions: 0, last_message: null,
  }

  for (const { name, conversation, threads = false, steps } of vectors(file)) {
    test(name, () => {
      let seconds = 1_000
      const state = new State(() => seconds * 1_000)
      const views = new Views(state, new People(async () => [], () => {}), () => state.now * 1_000)
      state.receive({ op: 'me', user: { user_id: 'ann' } })
      state.receive({ op: 'conversation', conversation: { ...blank, ...conversation } })
      state.hasThreads = threads
      state.timeline('c')
      const take = frame => state.receive(frame)
      let asked
      for (const [index, step] of steps.entries()) {
        const { receive, ask, page, told, read, clock, pending, accepted, refused, blocked, expect = {} } = step
        if (receive?.time) take({ op: 'clock', offset: (receive.time - seconds) * 1_000 })
        if (receive) take({ conversation_id: 'c', ...receive })
        if (ask) asked = state.recent.heard
        if (step.open_thread) state.timeline('c').thread(step.open_thread).prepend([], false)
        if (page) {
          const messages = state.upToDate(page, asked)
          take({ op: 'loaded', conversation_id: 'c', messages })
          state.timeline('c').prepend(messages, false)
        }
        if (told) take({ op: 'conversation', conversation: { ...blank, ...told } })
        if (pending) take({ op: 'pending', operation: pending })
        if (refused) take({ op: 'answered', operation: refused, error: { code: 'not_allowed', detail: '' } })
        if (accepted) take({ op: 'answered', operation: accepted, answer: { seq: step.seq, sent_at: seconds } })
        if (blocked) take({ op: 'blocked', user_ids: blocked })
        if (read) {
          const unread = views.timeline('c').filter(message => countsAfter(message, read)).length
          take({ op: 'settings', conversation_id: 'c', settings: { own_read: seeing(state, 'c', read, unread) } })
        }
        if (clock) {
          seconds = clock
          take({ op: 'expired', conversation_id: 'c' })
        }
        const seqsOf = flag => views.timeline('c').filter(message => message[flag]).map(({ seq }) => seq)
        const bySeq = value => Object.fromEntries(views.timeline('c').map(each => [each.seq, value(each)]).filter(([, it]) => it))
        const [root] = state.timeline('c').threads.keys()
        const { lastMessage, clearedTo, ...shown } = views.conversation('c')
        const seen = {
          ...shown,
          cleared_to: clearedTo,
          read_seq: shown.readSeq,
          thread_unread: shown.threadUnread,
          thread_mentions: shown.threadMentions,
          total_unread: shown.totalUnread,
          listed: seqsOf('seq'),
          thread: root && views.timeline('c', root).map(({ seq }) => seq),
          quotes: bySeq(({ replyTo }) => replyTo?.seq),
          replies: bySeq(({ replies: all }) => all && { count: all.count, last_seq: all.lastSeq, user_ids: all.userIds }),
          polls: bySeq(({ poll }) => poll && { counts: poll.counts, mine: poll.myVotes, closed: poll.closed }),
          previews: seqsOf('preview'),
          last: lastMessage?.content ? lastMessage.seq : null,
          name: shown.title,
          member_ids: state.conversations.get('c').members.map(({ user_id }) => user_id),
          active_at: shown.activeAt / 1_000,
          states: views.timeline('c').map(({ state }) => state),
          streaming: seqsOf('streaming'),
          interrupted: seqsOf('interrupted'),
          mentions_me: seqsOf('mentionsMe'),
          placeholders: seqsOf('deleted'),
          last_is_placeholder: Boolean(lastMessage?.deleted),
          reactions: views.timeline('c').map(({ reactions }) => reactions[0]?.count ?? 0),
          texts: views.timeline('c').map(({ text }) => text),
          shown: state.timeline('c').messages.filter(({ content }) => content).map(({ seq }) => seq),
        }
        assert.deepEqual(Object.fromEntries(Object.keys(expect).map(key => [key, seen[key]])), expect, `step ${index + 1}`)
      }
    })
  }
})
