import { roost } from '../../base/roost.js'
import { threadOf } from '../../base/route.js'
import { quoteOf } from '../../base/text/summary.js'
import { foldedLength } from './fold.js'

/**
 * Returns how roots and replies differ from other messages.
 * @param {import('/client.js').Message} message @param {import('../../conversation/slots.js').Chat} chat
 * @returns {import('../../conversation/slots.js').MessageTraits}
 */
export function threadTraits(message, { rootSeq }) {
  const quote = quoteOf(message)
  // A reply that quotes nothing answers its root. That shows only in the chat, where it leads into the thread.
  const target = quote ? quote.message : message
  const isElsewhere = target?.thread && target.thread !== rootSeq && roost.hasThreads !== false
  return {
    topic: message.thread,
    hasFooter: Boolean(message.replies),
    foldedLength: message.seq === rootSeq ? foldedLength(message.text) : undefined,
    hidesQuote: Boolean(rootSeq) && !quote,
    quoteRoute: isElsewhere ? threadOf(target) : undefined,
  }
}
