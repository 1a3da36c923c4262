import { t } from '../../base/language.js'
import { preloads } from '../../base/on-demand.js'
import { accountSections, groupSections, messageMarks, messageParts, messageTraits } from '../../conversation/slots.js'

messageParts.push({ name: 'buttons', module: 'features/programs/buttons.js' })

messageTraits.push(({ agent }) => agent ? { remarks: [t('via {name}', { name: agent })] } : undefined)

// A hook's payload may name a user.
messageTraits.push(({ sender, meta }) => {
  const alias = sender.bot && meta?.username
  return typeof alias === 'string' && alias.toLowerCase() !== sender.name.toLowerCase() ? { alias } : undefined
})

// A hook's payload may give the message a coloured bar.
messageMarks.push(item => {
  const color = item.message.meta?.color
  const hasBar = typeof color === 'string' && /^#([\da-f]{3}){1,2}$/i.test(color)
  const bubble = /** @type {HTMLElement} */ (item.querySelector('.bubble'))
  bubble.style.borderInlineStart = hasBar ? `4px solid ${color}` : ''
})

groupSections.push({ title: () => t('Incoming webhooks'), module: 'features/programs/hooks.js' })

accountSections.push({ title: () => t('Agents'), module: 'features/programs/agents.js' })

preloads.push('features/programs/agents.js', 'features/programs/buttons.js', 'features/programs/hooks.js')
