import { Refusal } from './admin.js'
import { nameOf } from './groups.js'

/**
 * @typedef {{
 *   user_id: string, username: string, name: string | null, role: string, disabled: boolean, deleted: boolean,
 *   about?: string | null, bot?: boolean, guest?: boolean, totp?: boolean, linked_to?: string | null,
 *   revoked?: boolean, removed?: boolean, public?: boolean, joined?: boolean,
 *   created_at: string
 * }} Account
 */

export const isID = (/** @type {string} */ text) => /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(text)

/** The names that belong to ids. */
export class People {
  /** Names asked for at once. */
  static mostNames = 20

  /** @type {Map<string, Promise<string>>} */
  #names = new Map()

  /** @param {import('./admin.js').Admin} admin */
  constructor(admin) {
    this.admin = admin
  }

  /**
   * Of those whose names are not had, the beginning of the id.
   * @param {string[]} ids
   * @returns {Promise<Map<string, string>>}
   */
  names(ids) {
    return this.#lookUp(ids, async (id) => (await this.admin.get(`/admin/users/${id}`)).username)
  }

  /**
   * The same for groups and channels.
   * @param {string[]} ids
   * @returns {Promise<Map<string, string>>}
   */
  groupNames(ids) {
    return this.#lookUp(ids, async (id) => nameOf(await this.admin.get(`/admin/conversations/${id}`)))
  }

  /** @param {string[]} ids @param {(id: string) => Promise<string>} ask */
  async #lookUp(ids, ask) {
    const asked = [...new Set(ids)]
    const missing = asked.filter((id) => !this.#names.has(id)).slice(0, People.mostNames)
    for (const id of missing) this.#names.set(id, this.#name(id, ask))
    return new Map(
      await Promise.all(
        asked.map(async (id) => /** @type {[string, string]} */ ([id, await (this.#names.get(id) ?? shortened(id))])),
      ),
    )
  }

  /** @param {string} id @param {(id: string) => Promise<string>} ask */
  async #name(id, ask) {
    try {
      return await ask(id)
    } catch (error) {
      if (!(error instanceof Refusal) || error.status !== 404) this.#names.delete(id)
      return shortened(id)
    }
  }
}

const shortened = (/** @type {string} */ id) => `${id.slice(0, 8)}…`
