import { t } from '../../base/language.js'
import { preloads, show } from '../../base/on-demand.js'
import { attachMenu } from '../../conversation/slots.js'

attachMenu.push(composer => [
  isSecureContext &&
    ['location', t('Location'), () => show('features/location/location.js', composer.chat.id, composer)],
])

preloads.push('features/location/location.js')
