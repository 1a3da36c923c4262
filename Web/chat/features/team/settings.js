import { element, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { keepCurrent } from '../../base/keep-current.js'
import { locale, t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { learnTeam } from '../../base/team.js'
import { ask } from '../../base/ui/ask.js'
import { field, option } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'
import { step } from '../../base/ui/step.js'
import { groupsToOffer } from './groups.js'
import { logoPicker } from './logo.js'
import { providerLabel } from './sign-on.js'

const MAX_DEFAULT_GROUPS = 50

/** Changes are saved one after the other, so that quick clicks do not undo each other. */
let saving = Promise.resolve()

/** @param {Partial<import('/client.js').TeamSettings>} change */
async function save(change) {
  learnTeam(await roost.team.update(change))
  note(t('Saved'))
}

/**
 * Shows what other admins change while `place` is open, so that nobody saves an old value over theirs.
 * @template {HTMLElement} Place
 * @param {Place} place @param {(settings: import('/client.js').TeamSettings) => void} show @returns {Place}
 */
function following(place, show) {
  keepCurrent('team', async function load() {
    const before = saving
    await before
    const settings = await roost.team.settings()
    // A change that was made here meanwhile is newer than the response.
    if (saving === before) show(settings)
    else await load()
  }, place)
  return place
}

/**
 * A checkbox that saves itself. It goes back if `change` fails or resolves to false.
 * @param {string} label @param {boolean} checked @param {(isOn: boolean) => Promise<unknown>} change
 */
function setting(label, checked, change, detail = '') {
  const made = option(label, { checked, onchange() {
    const isOn = made.control.checked
    saving = saving.then(async () => {
      if (await attempt(change(isOn).then(result => result !== false), 'team')) checked = isOn
      else made.control.checked = checked
    })
  } }, detail)
  return Object.assign(made, { show(/** @type {boolean} */ isOn) {
    checked = isOn
    made.control.checked = isOn
  } })
}

export async function nameAndLogo() {
  const settings = await roost.team.settings()
  learnTeam(settings)
  const name = field(t('Name'), {
    name: 'name', value: settings.name, required: true, pattern: '.*\\S.*', maxLength: 64, autocomplete: 'off',
  })
  const logo = logoPicker()
  const input = /** @type {HTMLInputElement} */ (name.control)
  let shown = settings.name
  return following(step([logo, name], t('Save'), values => save({ name: values.name.trim() }), 'team'), told => {
    // A name that is being typed stays.
    if (input.value.trim() === shown) input.value = told.name
    shown = told.name
    learnTeam(told)
    logo.draw()
  })
}

export async function access() {
  const [settings, provider] = await Promise.all([roost.team.settings(), providerLabel()])
  const { registration, registrationLocked, membersInvite, membersErase, requireTotp, signOnNeedsInvite } = settings
  const warning = t('Anybody who reaches this server can create an account and join the open and default groups.')
  const open = setting(t('Open registration'), registration === 'open', async isOn => {
    if (isOn && !await ask(warning, [t('Turn on')])) return false
    return save({ registration: isOn ? 'open' : 'closed' })
  }, registrationLocked ? t('Whoever runs this server has closed registration.') : warning)
  open.control.disabled = registrationLocked
  const invite = setting(t('Members can invite'), membersInvite, isOn => save({ membersInvite: isOn }),
    t('Everybody but guests can make links that create an account.'))
  const erase = setting(t('Leavers can take their messages'), membersErase, isOn => save({ membersErase: isOn }),
    t('Whoever deletes their account may delete all their messages with it.'))
  const totp = setting(t('Require a second factor'), requireTotp, isOn => save({ requireTotp: isOn }),
    t('Whoever has none must set one up when they next sign in with a password.'))
  const signOn = setting(t('Single sign-on needs an invite'), signOnNeedsInvite,
    isOn => save({ signOnNeedsInvite: isOn }),
    t('Newcomers then need a link, even if registration is open or the server admits everybody.'))
  signOn.hidden = !provider && !signOnNeedsInvite
  return following(element('div', {}, open, invite, erase, totp, signOn), told => {
    signOn.show(told.signOnNeedsInvite)
    open.show(told.registration === 'open')
    invite.show(told.membersInvite)
    erase.show(told.membersErase)
    totp.show(told.requireTotp)
  })
}

export async function defaultGroups() {
  const [settings, groups] = await Promise.all([roost.team.settings(), groupsToOffer()])
  const chosen = settings.defaultGroups
  await Promise.all(chosen.filter(id => !groups.has(id)).map(async id => {
    const name = roost.conversations().get(id)?.title ?? (await roost.previewGroup(id).catch(() => null))?.name
    groups.set(id, name ?? t('A private group'))
  }))
  const hint = groups.size ? t('New colleagues join these groups. Guests do not.') : t('Create a group first.')
  const boxes = new Map([...groups].map(([id, name]) =>
    [id, setting(name, chosen.includes(id), async isOn => save(await withDefaultGroup(id, isOn)))]))
  const lapsed = lapsedGroups()
  lapsed.show(settings)
  return following(element('div', {}, element('small', {}, hint), ...boxes.values(), lapsed), told => {
    boxes.forEach((box, id) => box.show(told.defaultGroups.includes(id)))
    lapsed.show(told)
  })
}

/** Names the default groups that have stopped working. Saving the others takes them off the list for good. */
function lapsedGroups() {
  const text = element('p')
  const drop = async () => save({ defaultGroups: (await roost.team.settings()).defaultGroups })
  const place = element('div', { className: 'warning' }, text,
    element('button', { type: 'button', onclick: () => attempt(drop(), 'team') }, t('Remove')))
  return Object.assign(place, { show(/** @type {import('/client.js').TeamSettings} */ { lapsedDefaultGroups }) {
    const names = new Intl.ListFormat(locale).format(lapsedDefaultGroups.map(({ name }) => name ?? t('Group')))
    write(text, t('New colleagues no longer join {names}, because no active admin may add people there.', { names }))
    place.hidden = !lapsedDefaultGroups.length
  } })
}

/**
 * Returns the change that adds or removes one default group. It keeps what another admin has chosen meanwhile.
 * @param {string} id @param {boolean} isDefault
 */
export async function withDefaultGroup(id, isDefault) {
  const others = (await roost.team.settings()).defaultGroups.filter(other => other !== id)
  if (isDefault && others.length >= MAX_DEFAULT_GROUPS) throw new Error(t('There are too many. Remove one first.'))
  return { defaultGroups: isDefault ? [...others, id] : others }
}
