import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { mapLink } from '../../base/text/map-link.js'
import { note } from '../../base/ui/notes.js'
import { addToDraft } from '../../conversation/drafts.js'

const TIMEOUT_MS = 20_000

/**
 * Adds a link to the user's location to a draft. The user may have opened another chat by the time it is known.
 * @param {string} draftId @param {import('../../conversation/composer/message-composer.js').MessageComposer} composer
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
