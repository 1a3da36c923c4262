import { element, icon } from '../../base/dom.js'
import { attempt, explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { ask } from '../../base/ui/ask.js'
import { copyText } from '../../base/ui/clipboard.js'
import { field, form } from '../../base/ui/dialog.js'

/**
 * Makes, lists and revokes secrets for other programs. `create` also gives the texts to copy, by their labels.
 * @template {{ id: string, name: string }} Item
 * @param {{ list(): Promise<Item[]>, revoke(id: string): Promise<void> }} store
 * @param {{ purpose: string, fields?: HTMLElement[], describe(item: Item): string,
 *   create(name: string): Promise<[Item, Record<string, string>]> }} kind
 */
export async function credentials(store, { purpose, fields = [], describe, create }) {
  const list = element('ul')
  const secret = element('div', { className: 'close-set', tabIndex: -1 })
  try {
    list.append(...(await store.list()).reverse().map(row))
  } catch (error) {
    return element('small', {}, explain(error))
  }
  const name = field(t('Name'), { required: true, maxLength: 64, autocomplete: 'off' })
  return element('div', { className: 'close-set' }, element('small', {}, purpose),
    form({ className: 'close-set' }, [name, ...fields], t('Create'), () => attempt(add())), secret, list)

  async function add() {
    const [item, texts] = await create(name.control.value.trim()).catch(error => {
      // If only the response was lost, the list shows what was made. Creating it again then shows its secret.
      store.list().then(items => list.replaceChildren(...items.reverse().map(row)), () => {})
      throw error
    })
    name.control.value = ''
    secret.dataset.id = item.id
    secret.replaceChildren(element('small', {}, t('Copy it now, and keep it secret. It cannot be shown again.')),
      ...Object.entries(texts).map(toCopy))
    list.querySelector(`[data-id="${item.id}"]`)?.remove()
    list.prepend(row(item))
    secret.focus()
  }

  /** @param {Item} item */
  function row(item) {
    const revoke = async () => {
      if (!await ask(t('Revoke {name}? It stops working at once.', { name: item.name }), [t('Revoke')])) return
      await store.revoke(item.id).catch(error => error.status === 404 || Promise.reject(error))
      made.remove()
      if (secret.dataset.id === item.id) secret.replaceChildren()
    }
    const made = element('li', { className: 'person' },
      element('span', {}, element('strong', { className: 'clip' }, item.name), element('small', {}, describe(item))),
      element('button', { type: 'button', onclick: () => attempt(revoke()) }, t('Revoke')))
    made.dataset.id = item.id
    return made
  }
}

/** @param {[string, string]} entry */
const toCopy = ([label, text]) => element('div', { className: 'to-copy', role: 'group', ariaLabel: label },
  element('strong', {}, label),
  element('button', { type: 'button', className: 'icon', onclick: () => copyText(text) }, icon('copy', t('Copy text'))),
  element('pre', { dir: 'ltr' }, text))
