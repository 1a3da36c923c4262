/**
 * The message or change with the greatest `sent_at` that nodes have reported to this device. The device names it when
 * it dials. A cluster that lacks it has gone back in time, and says so in its `welcome`.
 */
export class NewestSeen {
  /** @type {[conversation: string, seq: number, sentAt: number] | undefined} */
  mark = undefined

  /** @param {Record<string, any> | null | undefined} record a frame or a copy, which may be no message */
  note(record) {
    const { conversation_id: id, seq, sent_at: sentAt } = record ?? {}
    if (id && seq && sentAt > (this.mark?.[2] ?? 0)) this.mark = [id, seq, sentAt]
  }

  /** @param {import('../base/wire').Frame} frame which may be a message, or contain copies of messages */
  hear(frame) {
    const copies = [frame, frame.message, frame.conversation?.last_message, ...frame.messages ?? []]
    for (const copy of copies) this.note(copy)
  }

  /** @param {NewestSeen['mark']} stored */
  restore(stored) {
    if (stored) this.note({ conversation_id: stored[0], seq: stored[1], sent_at: stored[2] })
  }
}
