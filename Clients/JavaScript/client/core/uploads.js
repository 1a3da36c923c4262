import { Backoff } from '../session/backoff.js'
import { onDemand } from '../base/environment.js'
import { RoostError } from '../base/errors.js'

/** @typedef {import('../base/wire').Operation} Operation */

/** Matches the first bytes of the photos and videos that may say where they were taken. */
const MEDIA = /^(\xff\xd8\xff|\x89PNG|RIFF....WEBP|....(ftyp|moov|mdat|wide|free|skip))/s

/** A file fails after its upload has been cut off this often while nodes were answering other requests. */
const MAX_CUTS = 4
/** What a client gets when a proxy ends a request that takes too long. */
const CUT = /^(unreachable|http_50[24])$/

/** Uploads the files of messages, one after the other, and tries again for as long as no node can take them. */
export class Uploads {
  #core
  /** @type {Map<string, AbortController>} by the id of the message */
  #waiting = new Map()
  #queue = Promise.resolve()

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /** @param {Operation} operation @param {() => void} onUploaded */
  add(operation, onUploaded) {
    if (this.#waiting.has(operation.id)) return
    const controller = new AbortController()
    const { signal } = controller
    this.#waiting.set(operation.id, controller)
    this.#queue = this.#queue.then(async () => {
      const result = await this.#uploadAll(operation, signal).catch(error => error)
      if (signal.aborted) return
      this.#waiting.delete(operation.id)
      if (this.#finish(operation.id, result)) onUploaded()
    })
  }

  /**
   * Gives the message its files or its error, and returns whether it can be sent. It may have been edited meanwhile.
   * @param {string} id @param {object[] | RoostError} result
   */
  #finish(id, result) {
    const { operation, error } = this.#core.state.pending.get(id) ?? {}
    if (!operation) return false
    if (Array.isArray(result)) {
      this.#core.tell([{ op: 'pending', operation: { ...operation, attachments: result }, error }])
      return true
    }
    this.#core.learn([{ op: 'answered', operation, error: { code: result.code, detail: result.message } }])
    return false
  }

  /** Of these messages, or of all. */
  cancel(ids = [...this.#waiting.keys()]) {
    for (const id of ids) {
      this.#waiting.get(id)?.abort()
      this.#waiting.delete(id)
    }
  }

  /** @param {Operation} operation @param {AbortSignal} signal */
  async #uploadAll({ id, attachments = [] }, signal) {
    const total = attachments.reduce((sum, { size }) => sum + size, 0)
    const uploaded = []
    let done = 0
    for (const { blob, original, ...file } of attachments) {
      const file_id = await this.#upload(file, await contentOf(blob), original, signal, sent =>
        this.#core.tell([{ op: 'uploading', id, progress: (done + sent) / total }]))
      uploaded.push({ ...file, file_id })
      done += file.size
    }
    return uploaded
  }

  /**
   * @param {object} file @param {Blob} blob @param {boolean | undefined} isOriginal @param {AbortSignal} signal
   * @param {(sent: number) => void} onProgress
   */
  async #upload(file, blob, isOriginal, signal, onProgress) {
    const { http, environment } = this.#core
    const backoff = new Backoff(environment.random, { most: 3_000 })
    // Reused for all attempts, because each new one counts against the user's bytes per day.
    let ticket
    let body = isOriginal ? blob : null
    let cuts = 0
    while (!signal.aborted) {
      await checkReadable(blob)
      const isReused = Boolean(ticket)
      try {
        ticket ??= await http.post('/files', file)
        // A browser remembers an import that has failed, so this waits until a node has answered.
        body ??= await withoutLocation(blob)
        await http.upload(ticket.upload, { body, signal, onProgress })
        return ticket.file_id
      } catch (/** @type {any} */ error) {
        if (body && isReused && CUT.test(error.code) && await http.get('/auth').then(() => true, () => false)) cuts++
        if (cuts === MAX_CUTS) throw new RoostError('upload_cut', 'a proxy or the network keeps cutting the upload off')
        if (error.retryable) await environment.pause(backoff.next(error.retryAfter))
        else if (isReused && error.status < 500) ticket = null // it has expired meanwhile
        else throw error
      }
    }
  }
}

const unreadable = () => new RoostError('unreadable', 'The file can no longer be read.')

/**
 * React Native reads a file's URI with a request that may have no status, which its `fetch` cannot always represent.
 * @param {any} file a `Blob`, or `{ uri }` @returns {Blob | Promise<Blob>}
 */
export function contentOf(file) {
  if (!file?.uri || file.slice) return file
  if (!globalThis.XMLHttpRequest) throw new RoostError('unsupported', 'A uri needs XMLHttpRequest. Pass a Blob.')
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest()
    request.open('GET', file.uri)
    request.responseType = 'blob'
    request.onload = () => request.status < 400 && resolve(request.response)
    request.onloadend = () => reject(unreadable())
    request.send()
  })
}

/**
 * Returns a photo or a video without the place where it was taken, and any other file as it is. The size stays.
 * @param {Blob} blob
 */
export async function withoutLocation(blob) {
  /** @param {number} from @param {number} to */
  const read = (from, to) => bytesOf(blob.slice(Math.min(from, blob.size), Math.min(Math.max(from, to), blob.size)))
    .catch(() => { throw unreadable() })
  if (!MEDIA.test(await read(0, 12))) return blob
  const location = await onDemand.location().catch(() => {
    throw new RoostError('unreachable', 'the code that removes locations can not be loaded', { retryable: true })
  })
  return location.withoutLocation(blob, read)
}

/**
 * Returns one character for each byte. In React Native, only a `FileReader` can read a blob.
 * @param {Blob} blob @returns {Promise<string>}
 */
async function bytesOf(blob) {
  if (blob.size === 0) return ''
  if (!blob.arrayBuffer) {
    const reader = new FileReader()
    await new Promise((onload, onerror) => Object.assign(reader, { onload, onerror }).readAsDataURL(blob))
    return atob(String(reader.result).replace(/.*,/, ''))
  }
  const bytes = new Uint8Array(await blob.arrayBuffer())
  let text = ''
  for (let at = 0; at < bytes.length; at += 8_192) {
    text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + 8_192))
  }
  return text
}

/**
 * Browsers report a file that was deleted from the disk as a network error, which would be retried for ever.
 * @param {Blob} blob
 */
async function checkReadable(blob) {
  try {
    await blob.slice(0, 1).arrayBuffer?.()
  } catch {
    throw unreadable()
  }
}
