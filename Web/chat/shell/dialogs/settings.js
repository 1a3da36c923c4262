import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { keepCurrent } from '../../base/keep-current.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { handleOf } from '../../base/text/summary.js'
import { field, form, openDialog, option, section, select } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'
import { beginSaving } from '../../base/ui/unsaved.js'
import { photoButton } from '../../conversation/attachments/photo-button.js'
import { personRow } from '../../conversation/people/people.js'
import { deviceList } from '../devices/list.js'
import { appearance } from '../settings/appearance.js'
import { Availability } from '../settings/availability.js'
import { quietTime } from '../settings/quiet-time.js'

/** Everything about oneself. `more` goes at the end. */
export function show(...more) {
  openDialog(t('Profile and settings'),
    new Availability(), profile(), section(t('Quiet time'), quietTime), section(t('Privacy'), privacy),
    section(t('Devices'), deviceList), appearance(), ...more)
}

/** The photo, the name and the few words that others see. */
function profile() {
  const { name } = roost.me
  const label = t('Your name ({username})', { username: handleOf(roost.me) })
  const input = field(label, { name: 'name', value: name, maxLength: 256, autocomplete: 'name' })
  const photo = photoButton(() => roost.me, avatar => roost.updateProfile({ avatar }))
  const about = field(t('About'), { name: 'about', value: roost.me.about ?? '', maxLength: 256, autocomplete: 'off' })
  let saved = about.lastChild.value
  const fields = [element('div', { className: 'line' }, photo, input), about]
  followProfile(input.lastChild, me => me.name)
  followProfile(about.lastChild, me => me.about ?? '', value => { saved = value })
  return form({ className: 'own' }, fields, t('Save'), async values => {
    // The field drops the line breaks that another app may have written, so only a change is saved.
    const change = { name: values.name.trim() || null, about: values.about === saved ? undefined : values.about }
    if (!await attempt(roost.updateProfile(change))) return
    saved = values.about
    note(t('Saved'))
    return true
  })
}

/**
 * Shows a change from another device in a field, unless the user has edited that field.
 * @param {HTMLInputElement} control @param {(me: import('/client.js').Me) => string} valueOf
 * @param {(value: string) => void} [onShown]
 */
function followProfile(control, valueOf, onShown) {
  let shown = control.value
  const stop = roost.on('change', () => {
    if (!control.isConnected || !roost.me) return stop()
    if (control.value !== shown && control.value !== valueOf(roost.me)) return
    control.value = valueOf(roost.me)
    beginSaving(control.parentElement)()
    shown = control.value
    onShown?.(shown)
  })
}

/** What others learn of one, and whom one does not want to hear. */
async function privacy() {
  let saving = Promise.resolve()
  const save = change => { saving = saving.then(() => attempt(roost.updateSettings(change))) }
  const share = (label, key, detail) =>
    option(label, { disabled: true, onchange: ({ target }) => save({ [key]: !target.checked }) }, detail)
  const seen = share(t('Last seen'), 'hideLastSeen', t('Others see when you were last online.'))
  const receipts =
    share(t('Read receipts'), 'hideReceipts', t('If you turn them off, you will not see those of others either.'))
  const reachable = select(t('Who can start a chat with me'), {
    everyone: t('Everyone'), contacts: t('People I have written to'), nobody: t('Nobody'),
  }, undefined, reachableBy => save({ reachableBy }))
  const heading = element('h3', { hidden: true }, t('Blocked'))
  const list = element('ul', { ariaLabel: t('Blocked people') })
  const place = element('div', {}, seen, receipts, reachable, heading, list)
  let listed = ''
  await attempt(load())
  keepCurrent('settings', load, place)
  return place

  async function load() {
    const before = saving
    await before
    const [settings, blocked] = await Promise.all([roost.settings(), roost.blocked()])
    // A change that was made here meanwhile is newer than the response.
    if (saving !== before) return load()
    Object.assign(seen.control, { checked: !settings.hideLastSeen, disabled: false })
    Object.assign(receipts.control, { checked: !settings.hideReceipts, disabled: false })
    reachable.control.value = settings.reachableBy
    heading.hidden = blocked.length === 0
    const ids = blocked.map(({ id }) => id).join()
    if (ids !== listed) list.replaceChildren(...blocked.map(blockedRow))
    listed = ids
  }
}

function blockedRow(person) {
  const row = personRow(person, handleOf(person), element('button', { type: 'button', onclick: async () => {
    if (await attempt(roost.unblock(person.id).then(() => true))) row.remove()
  } }, t('Unblock')))
  return row
}
