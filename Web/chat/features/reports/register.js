import { t } from '../../base/language.js'
import { preloads, show } from '../../base/on-demand.js'
import { messageMenu } from '../../conversation/slots.js'

messageMenu.moderation.push(message => [
  !message.deleted && !message.mine && ['report', t('Report'), () => show('features/reports/report.js', message)],
])

preloads.push('features/reports/report.js')
