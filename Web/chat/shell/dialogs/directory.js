import { element, write } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { openDialog, option, searchField } from '../../base/ui/dialog.js'
import { groupRow } from '../welcome/open-groups.js'

/** All open groups, the largest first, and a search by name. The closed ones are listed apart. */
export function show() {
  /** @type {import('/client.js').Listing[]} */
  let groups = []
  /** @type {string | null} */
  let cursor = null
  let requests = 0
  const field = searchField(t('Find a group'), () => load(null))
  field.addEventListener('input', () => { more.hidden = true })
  const closed = option(t('Show closed groups'), { onchange: () => load(null) })
  const list = element('ul')
  const more = element('button', { type: 'button', className: 'link', hidden: true, onclick: () => load(cursor) },
    t('Show more'))
  const remark = element('p', { className: 'empty', role: 'status' })
  openDialog(t('Open groups'), field, closed, element('div', { className: 'found' }, list, more, remark))
  load(null)

  /** @param {string | null} from */
  async function load(from) {
    const [request, query] = [++requests, field.value.trim()]
    try {
      const page = await roost.directory({ query, cursor: from, closed: closed.control.checked })
      if (request !== requests) return
      if (!from) list.replaceChildren(...groups = [])
      // A group whose size has changed meanwhile can be on two pages.
      const fresh = page.items.filter(({ id }) => !groups.some(group => group.id === id))
      groups.push(...fresh)
      list.append(...fresh.map(groupRow))
      more.hidden = !(cursor = page.cursor)
      const none = query || closed.control.checked ? t('Nothing found.')
        : t('There are no open groups yet. Admins can open theirs to everybody.')
      write(remark, page.incomplete ? t('Some groups cannot be listed right now.') : groups.length ? '' : none)
    } catch (error) {
      if (request === requests) write(remark, explain(error))
    }
  }
}
