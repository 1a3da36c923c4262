const $ = selector => document.querySelector(selector)
const element = (tag, properties) => Object.assign(document.createElement(tag), properties)
let chat, unsubscribe

const fail = error => { $('output').value = `${error.message}. Are the shop and Roost running?` }
addEventListener('error', fail)
addEventListener('unhandledrejection', ({ reason }) => fail(reason))

const nodes = await (await fetch('/nodes')).json()
const { Roost } = await import(`${nodes[0]}/client.js`)

async function getToken() {
  const response = await fetch('/chat-token').catch(fail)
  if (response?.status === 401) return null
  if (!response?.ok) throw new Error('no token just now') // the client asks again
  return response.text()
}

function show(opened) {
  unsubscribe?.()
  if (chat !== opened) chat?.close()
  chat = opened
  $('form').hidden = false
  unsubscribe = chat.subscribe(({ messages }) => {
    $('#log').replaceChildren(...messages.map(draw))
    $('#log').scrollTop = $('#log').scrollHeight
    if (!document.hidden) chat.markRead()
  })
}

function draw({ mine, sender, text, state, attachments }) {
  const textContent = mine ? `${text} (${state})` : `${sender.name}: ${text}`
  const line = element('p', { className: mine ? 'mine' : '', textContent })
  for (const attachment of attachments) {
    const image = line.appendChild(element('img', { alt: attachment.name }))
    roost.fileURL(attachment).then(url => { image.src = url })
  }
  return line
}

$('form').onsubmit = event => {
  event.preventDefault()
  const { text, pictures } = event.target
  if (!text.value && !pictures.value) return
  chat.send({ text: text.value, files: pictures.files })
  event.target.reset()
}

async function enablePush() {
  $('output').value = 'Asking the push service of this browser…'
  await navigator.serviceWorker.register('/worker.js')
  $('output').value = await roost.enablePush(await navigator.serviceWorker.ready)
    .then(() => 'Notifications are on.', error => error.message)
}
$('#notify').onclick = () => Notification.requestPermission().then(enablePush)

const roost = new Roost({ nodes, getToken })
if (await getToken()) {
  await roost.connect()
  roost.conversations().subscribe(({ items }) => $('nav').replaceChildren(...items.map(({ id, title, unread }) =>
    element('button', { textContent: unread ? `${title} (${unread})` : title, onclick: () => roost.open(id).then(show) }))))
  if (roost.me.username !== 'shop:support') show(await roost.openDirect('shop:support'))
  $('h2').textContent = `Hello, ${roost.me.name}`
  $('main').hidden = false
  // At each start, because browsers replace subscriptions.
  if (window.Notification?.permission === 'granted') enablePush()
}
