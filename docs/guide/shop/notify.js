// Web Push needs a service worker of the shop's own origin, so the page turns it on, not the element.
const chat = /** @type {HTMLElement & { client?: import('/client.js').Roost }} */ (document.querySelector('roost-chat'))
const button = /** @type {HTMLButtonElement} */ (document.getElementById('notify'))
const output = /** @type {HTMLOutputElement} */ (document.querySelector('output'))

async function enablePush() {
  output.value = 'Asking the push service of this browser…'
  await navigator.serviceWorker.register('/worker.js')
  output.value = await chat.client?.enablePush(await navigator.serviceWorker.ready)
    .then(() => 'Notifications are on.', error => error.message)
}

function offerPush() {
  button.hidden = false
  // At each start, because browsers replace subscriptions.
  if (window.Notification?.permission === 'granted') enablePush()
}

button.onclick = () => Notification.requestPermission().then(enablePush)
if (chat.client) offerPush()
else chat.addEventListener('ready', offerPush)

export {}
