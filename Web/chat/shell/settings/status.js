import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { when } from '../../base/text/time.js'
import { durations, field, form, openDialog, select } from '../../base/ui/dialog.js'

const HOUR = 3600

/** Opens the form for the few words beside the user's name. */
export function editStatus() {
  const status = roost.me?.status
  const emoji = element('button', { type: 'button', ariaLabel: t('Emoji'), ariaHasPopup: 'dialog', onclick() {
    show('conversation/dialogs/emoji-picker.js', emoji.getBoundingClientRect(), (/** @type {string} */ chosen) =>
      emoji.replaceChildren(chosen))
  } }, status?.emoji ?? '💬')
  const text = field(t('What others see beside your name'), { value: status?.text ?? '', maxLength: 100 })
  const kept = status?.until ? { kept: when(status.until, roost.now()) } : {}
  const choices = { ...durations(t('Never'), [1, 4, 24, 168, 336].map(hours => hours * HOUR)), ...kept }
  const end = select(t('Clear after'), choices, status?.until ? 'kept' : 0)
  const clear = element('button', { type: 'button', hidden: !status, onclick: () => save(null) }, t('Clear status'))
  const made = form({}, [element('div', { className: 'line' }, emoji, text), end], t('Save'), () => {
    const { value } = end.control
    const until = value === 'kept' ? status?.until : Number(value) ? roost.now() + value * 1000 : null
    const isEmpty = !text.control.value.trim() && emoji.textContent === '💬'
    return save(isEmpty ? null : { emoji: emoji.textContent, text: text.control.value, until })
  })
  made.append(clear)
  made.className = 'close-set'
  const dialog = openDialog(t('Status'), made)
  text.control.focus()

  /** @param {import('/client.js').ProfileChange['status']} status */
  async function save(status) {
    if (await attempt(roost.updateProfile({ status }))) dialog.close()
  }
}
