/**
 * @typedef {import('../client').ScheduledMessage} ScheduledMessage
 * @typedef {import('../client').ScheduleChange} ScheduleChange
 *
 * @typedef {object} Parts This module loads on demand, so it is given what it would otherwise import a second time.
 * @property {typeof import('./api/drafts.js').fieldsOf} fieldsOf
 * @property {typeof import('./state/previews.js').keptPreview} keptPreview
 * @property {typeof import('./base/ids.js').newId} newId
 * @property {typeof import('./base/errors.js').RoostError} RoostError
 */

/** @type {Record<string, string[]>} The fields of a send that an option sets, where their names differ. */
const FIELDS = {
  text: ['content'], replyTo: ['reply_to'], alsoInMain: ['also_in_main'], thread: ['thread', 'also_in_main'],
  files: ['attachments'], ttl: ['ttl', 'ttl_is_max'],
}

/** Manages the messages that the cluster sends later. The device stores nothing of them. */
export class Scheduling {
  #core
  #parts

  /** @param {import('./core/core.js').Core} core @param {Parts} parts */
  constructor(core, parts) {
    this.#core = core
    this.#parts = parts
  }

  /** @returns {Promise<import('../client').ScheduledMessages>} */
  async list() {
    /** @type {{ scheduled: import('./base/wire').ScheduledRecord[], incomplete?: true }} */
    const { scheduled, incomplete } = await this.#core.http.get('/scheduled')
    return Object.assign(scheduled.map(record => this.#view(record)), incomplete && { incomplete })
  }

  /** @param {string} conversationId @param {ScheduleChange & { id?: string }} draft */
  async create(conversationId, draft) {
    const [id, at] = [draft.id ?? this.#parts.newId(), this.#seconds(draft.at)]
    const message = await this.#fields(conversationId, draft)
    return this.#view(await this.#core.http.put(pathOf({ conversationId, id }), { at, message }).catch(error => {
      // A new id can have been sent only by an earlier attempt of this same request.
      if (draft.id || error.code !== 'already_sent') throw error
      return { id, conversation_id: conversationId, at, state: 'waiting', message }
    }))
  }

  /** @param {ScheduledMessage} item @param {ScheduleChange} change */
  async update(item, { at: time = item.at, ...change }) {
    const at = this.#seconds(time)
    const { thread = item.thread, alsoInMain = item.alsoInMain } = change
    const fresh = await this.#fields(item.conversationId, { ...change, thread, alsoInMain })
    const changed = Object.entries(change).flatMap(([name, value]) => (value === undefined ? [] : FIELDS[name] ?? name))
    const message = { ...item.fields, ...Object.fromEntries(changed.map(name => [name, fresh[name]])) }
    if (message.content !== item.content) message.preview = this.#parts.keptPreview(message, message.content)
    return this.#view(await this.#core.http.put(pathOf(item), { at, message }))
  }

  /** @param {Pick<ScheduledMessage, 'conversationId' | 'id'>} item */
  async delete(item) { await this.#core.http.delete(pathOf(item)) }

  /** @param {Date | number | undefined} time */
  #seconds(time) {
    if (Number.isFinite(Number(time))) return Number(time) / 1_000
    throw new this.#parts.RoostError('invalid_field', 'at must be a valid Date, or milliseconds since 1970')
  }

  /**
   * Uploads the new files of a draft, and returns the fields of its send.
   * @param {string} id of the conversation @param {ScheduleChange} draft @returns {Promise<Record<string, any>>}
   */
  async #fields(id, { files = [], original, replyTo, ...draft }) {
    const { target_id, ...fields } = this.#parts.fieldsOf(this.#core, id, { ...draft, replyTo: replyTo ?? undefined })
    if (target_id) throw new this.#parts.RoostError('unknown_message', 'replyTo is not sent yet: wait until it is')
    const attachments = []
    for (const file of /** @type {any[]} */ (Array.from(files))) {
      const { id: file_id, ...described } = file
      const isUploaded = file_id && !file.blob
      attachments.push(isUploaded ? { ...described, file_id } : await this.#core.files.upload(file, original))
    }
    return { ...fields, attachments: attachments.length ? attachments : undefined }
  }

  /** @param {import('./base/wire').ScheduledRecord} record @returns {ScheduledMessage} */
  #view({ id, conversation_id, at, state, error, message: fields }) {
    const { views, state: { me } } = this.#core
    const message = views.message({
      type: 'text', content: null, ...fields, mentions: [fields.mentions ?? []].flat(),
      id, conversation_id, seq: 0, sender_id: me, sent_at: at, scheduled: true,
    })
    const failure = error ? new this.#parts.RoostError(error.code, error.detail) : null
    return { ...message, at: message.sentAt, state, error: failure, fields }
  }
}

/** @param {Pick<ScheduledMessage, 'conversationId' | 'id'>} item */
const pathOf = ({ conversationId, id }) =>
  `/conversations/${encodeURIComponent(conversationId)}/scheduled/${encodeURIComponent(id)}`
