import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { listsPeople } from './people.js'

/** The list of people, as far as it is loaded. It stays empty if the operator has not turned it on. */
export class PeoplePages {
  /** @type {import('/client.js').User[]} */
  items = []
  /** There is a next page, or one that failed can be asked for again. */
  hasMore = false
  /** Everybody who can be found is in `items`. */
  isWhole = false
  /** For the user: why somebody may be missing. */
  problem = ''
  /** @type {string | null} */
  #cursor = null
  #isIncomplete = false
  #isLoading = false

  async loadMore() {
    if (this.#isLoading) return
    this.#isLoading = true
    try {
      if (!roost.me?.guest && await listsPeople()) this.#add(await roost.listPeople({ cursor: this.#cursor }))
    } catch (error) {
      this.hasMore = true
      this.problem = explain(error)
    }
    this.#isLoading = false
  }

  /** @param {import('/client.js').PeoplePage} page */
  #add({ items, cursor, incomplete = false }) {
    this.items.push(...items)
    this.#cursor = cursor
    this.#isIncomplete ||= incomplete
    this.hasMore = cursor !== null
    this.isWhole = !this.hasMore && !this.#isIncomplete
    this.problem = this.#isIncomplete ? t('Some people cannot be listed right now.') : ''
  }
}
