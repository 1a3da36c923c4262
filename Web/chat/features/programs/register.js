import { t } from '../../base/language.js'
import { preloads } from '../../base/on-demand.js'
import { accountSections, groupSections, messageParts } from '../../conversation/slots.js'

messageParts.push({ name: 'buttons', module: 'features/programs/buttons.js' })

groupSections.push({ title: () => t('Incoming webhooks'), module: 'features/programs/hooks.js' })

accountSections.push({ title: () => t('Agents'), module: 'features/programs/agents.js' })

preloads.push('features/programs/agents.js', 'features/programs/buttons.js', 'features/programs/hooks.js')
