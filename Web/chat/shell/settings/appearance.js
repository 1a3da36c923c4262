import { element, layer } from '../../base/dom.js'
import { CHOSEN_LANGUAGE, LANGUAGES, t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { keep, onDevice } from '../../base/storage.js'
import { CHOSEN_DENSITY, CHOSEN_THEME } from '../../base/styles.js'
import { usualDensity } from '../../base/team.js'
import { section, select } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'

/** @typedef {import('../../element.js').RoostChat} RoostChat */

/** @type {Record<string, string>} Each in itself, so that people find theirs whatever the page is in. */
const NAMES = { en: 'English', de: 'Deutsch', es: 'Español', ja: '日本語', ar: 'العربية' }

/** The section for language, theme and density. It leaves out what the element's attributes decide. */
export function appearance() {
  const chat = /** @type {RoostChat} */ (/** @type {ShadowRoot} */ (layer().getRootNode()).host)
  // A new language takes a reload, which loses the choice and the session where nothing can be stored.
  const choices = [!chat.lang && !roost.storageError && language, !chat.hasAttribute('theme') && theme, density]
    .flatMap(choice => choice || [])
  const content = () => element('div', {}, ...choices.map(choice => choice(chat)))
  return section(t('Language and theme'), content)
}

/** @param {RoostChat} chat */
function language(chat) {
  const choices = { '': t('Automatic'), ...Object.fromEntries(LANGUAGES.map(code => [code, NAMES[code]])) }
  return select(t('Language'), choices, onDevice.getItem(CHOSEN_LANGUAGE) ?? '', chosen => {
    keep(CHOSEN_LANGUAGE, chosen)
    // The page around an element is not ours to reload.
    if (chat.route.isInAddress) location.reload()
    else note(t('The language changes when you reload the page.'))
  })
}

/** @param {RoostChat} chat */
function theme(chat) {
  const choices = { system: t('Automatic'), light: t('Light'), dark: t('Dark') }
  return stored(t('Theme'), choices, CHOSEN_THEME, chat.defaultTheme)
}

const density = () =>
  stored(t('Density'), { comfortable: t('Comfortable'), compact: t('Compact') }, CHOSEN_DENSITY, usualDensity())

/** @param {string} label @param {Record<string, string>} choices @param {string} key @param {string} usual */
function stored(label, choices, key, usual) {
  return select(label, choices, onDevice.getItem(key) ?? usual, chosen => {
    keep(key, chosen)
    // The browser tells only the other tabs.
    dispatchEvent(new StorageEvent('storage', { key, newValue: chosen }))
  })
}
