import { element } from '../../base/dom.js'
import { locale, t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { HERE } from '../../base/storage.js'
import { titleOf } from '../../base/text/summary.js'
import { day } from '../../base/text/time.js'
import { durations, option, select } from '../../base/ui/dialog.js'
import { credentials } from './credentials.js'

const DAY = 86_400

/** The section for the tokens of the user's agents. */
export function show() {
  const writes = option(t('It may also write in my name'), {})
  const ticks = roost.conversations().items.filter(({ role }) => role)
    .toSorted((one, other) => one.title.localeCompare(other.title, locale))
    .map(chat => option(titleOf(chat), { value: chat.id }))
  const chats = element('div', { className: 'ticks', role: 'group', ariaLabel: t('Chats'), hidden: true }, ...ticks)
  const limited = option(t('Only some chats'), { onchange: () => { chats.hidden = !limited.control.checked } })
  const { 0: _never, ...times } = durations('', [DAY, 30 * DAY, 90 * DAY, 365 * DAY])
  const expiry = select(t('Valid for'), times, 90 * DAY)
  return credentials(roost.agentTokens, {
    purpose: t('A token lets an AI agent read and search your chats through MCP. It cannot change your account.'),
    fields: [element('div', {}, writes, limited, chats), expiry],
    describe,
    async create(name) {
      const chosen = ticks.flatMap(({ control }) => control.checked ? control.value : [])
      if (!chats.hidden && !chosen.length) throw new Error(t('Choose at least one chat.'))
      const made = await roost.agentTokens.create({
        name, scope: writes.control.checked ? 'write' : 'read', expiresIn: Number(expiry.control.value),
        conversationIds: chats.hidden ? undefined : chosen,
      })
      const server = { type: 'http', url: `${HERE}mcp`, headers: { Authorization: `Bearer ${made.token}` } }
      const settings = JSON.stringify({ mcpServers: { roost: server } }, null, 2)
      return [made, { [t('Token')]: made.token, [t('For the settings of your agent')]: settings }]
    },
  })
}

/** @param {import('/client.js').AgentToken} token */
const describe = ({ scope, conversationIds, expiresAt }) => [
  scope === 'write' ? t('Reads and writes') : t('Reads'),
  conversationIds?.map(id => roost.conversations().get(id)?.title ?? '…').join(', ') ?? t('All chats'),
  t('Expires: {time}', { time: day(expiresAt, roost.now()) }),
].join(' · ')
