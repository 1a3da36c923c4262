const MAX_TEXTS = 1_024

/** What streamed messages say so far. It is kept in memory only. */
export class Growing {
  /**
   * By conversation and `seq`, the latest last: one piece that has it all. Null: it has ended.
   * @type {Map<string, import('../base/wire').Frame | null>}
   */
  #texts = new Map()

  /** @param {import('../base/wire').MessageRecord} message @returns {string | undefined} */
  of({ conversation_id: id, seq, streaming }) {
    return streaming ? this.#texts.get(`${id}/${seq}`)?.text : undefined
  }

  /** For a tab that opens later. */
  get pieces() {
    return [...this.#texts.values()].flatMap(piece => piece ?? [])
  }

  /** @param {import('../base/wire').Frame} frame any */
  receive(frame) {
    const { op, conversation_id: id, seq, offset } = frame.answer ? frame.operation : frame
    if (op === 'cleared' || op === 'restored') this.#texts.clear()
    const copy = op === 'updated' ? frame.message : frame
    const key = op === 'updated' ? `${copy.conversation_id}/${copy.seq}` : `${id}/${seq}`
    if (op === 'edit' || op === 'delete' || copy.edited_at || copy.deleted || copy.hidden) this.#keep(key, null)
    const known = op === 'append' ? this.#texts.get(key) : null
    if (known === null) return
    const [before, piece] = [known?.text ?? '', frame.text].map(text => new TextEncoder().encode(text))
    if (offset > before.length || offset + piece.length <= before.length) return
    const text = (known?.text ?? '').slice(0, decodedLength(before.subarray(0, offset))) + frame.text
    this.#keep(key, { ...frame, offset: 0, text })
  }

  /** @param {string} key @param {import('../base/wire').Frame | null} piece */
  #keep(key, piece) {
    this.#texts.delete(key)
    this.#texts.set(key, piece)
    const [oldest] = this.#texts.keys()
    if (this.#texts.size > MAX_TEXTS) this.#texts.delete(oldest)
  }
}

/** The length of the string that these bytes of UTF-8 stand for. React Native has no `TextDecoder`. */
export const decodedLength = (/** @type {Uint8Array} */ bytes) =>
  bytes.reduce((sum, byte) => sum + (byte >= 0xf0 ? 2 : Number(byte >> 6 !== 2)), 0)
