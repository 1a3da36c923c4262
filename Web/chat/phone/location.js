import { addToDraft } from '../chat/drafts.js'
import { t } from '../language.js'
import { note } from '../notes.js'
import { roost } from '../roost.js'
import { mapLink } from './map-link.js'

const TIMEOUT_MS = 20_000

/**
 * Adds a link to the user's location to a draft. The user may have opened another chat by the time it is known.
 * @param {string} draftId @param {import('../chat/message-composer.js').MessageComposer} composer
 */
export function show(draftId, composer) {
  const userId = roost.me?.id
  note(t('Finding your location…'))
  const waiting = composer.closest('#frame')?.querySelector('.notice')
  composer.focus()
  navigator.geolocation.getCurrentPosition(({ coords }) => {
    waiting?.remove()
    if (roost.me?.id !== userId) return
    addToDraft(draftId, { text: `📍 ${mapLink(coords)} `, replyTo: null, files: [], asFiles: false })
    composer.restore()
  }, error => note(error.code === error.PERMISSION_DENIED
    ? t('Allow this site to use your location in the settings of your browser.')
    : t('Your location could not be found.')), { enableHighAccuracy: true, timeout: TIMEOUT_MS })
}
