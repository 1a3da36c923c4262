import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { duration } from '../../base/text/summary.js'
import { ask } from '../../base/ui/ask.js'
import { note } from '../../base/ui/notes.js'

/**
 * Asks whether to silence or to ban somebody, and does it.
 * @param {import('/client.js').Chat} chat @param {import('/client.js').User} person
 */
export async function show(chat, { id, name }) {
  const choices = {
    ...Object.fromEntries([3600, 86_400].map(seconds =>
      [t('Silence for {time}', { time: duration(seconds) }), () => chat.silence(id, roost.now() + 1000 * seconds)])),
    [t('Silence until lifted')]: () => chat.silence(id, true),
    [t('Ban from the group')]: () => chat.ban(id),
  }
  const question = t('Silence or ban {name}? Silenced members can only read. Banned ones cannot come back.', { name })
  const answer = await ask(question, Object.keys(choices))
  if (!answer || !await attempt(choices[answer]().then(() => true))) return
  note(t('Done. You can lift this in the details of the group.'))
}
