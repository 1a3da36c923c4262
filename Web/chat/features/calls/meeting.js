import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { form, openDialog } from '../../base/ui/dialog.js'

/**
 * Posts the link to a new room of the operator's meeting server, and opens it.
 * @param {import('/client.js').Chat} chat
 */
export function show(chat) {
  // A room has no password, so its name must be impossible to guess.
  const room = Array.from(crypto.getRandomValues(new Uint8Array(24)), byte => (byte % 32).toString(32)).join('')
  const url = String(roost.me?.groupCallUrl).replaceAll('{room}', room)
  const what = element('p', {}, t('Everybody here gets a link to a new room at {site}.', { site: new URL(url).host }))
  const dialog = openDialog(t('Video call'), form({}, [what], t('Start the call'), () => {
    // Each reader's page adds the words, in its own language.
    chat.send({ text: `📹 ${url}`, meta: { group_call: true } })
    open(url, '_blank', 'noopener,noreferrer')
    dialog.close()
  }))
}
