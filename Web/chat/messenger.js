import './avatar.js'
import './chat/chat-view.js'
import './sidebar/connection-notice.js'
import './sidebar/conversation-list.js'
import './sidebar/search-results.js'
import './attention.js'
import './shortcuts.js'
import { preload, show } from './dialogs/show.js'
import { keepPage } from './offline.js'
import { roost } from './roost.js'

document.getElementById('app').hidden = false

const me = document.querySelector('roost-avatar')
roost.subscribe(state => state.me && me.show(state.me))

document.getElementById('open-settings').addEventListener('click', () => show('settings'))
document.getElementById('new-group').addEventListener('click', () => show('new-group'))
preload().then(keepPage).catch(() => {})
