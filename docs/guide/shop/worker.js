// Shows a notification while the shop's page is closed, and takes it back when the message is read or gone.
addEventListener('push', event => event.waitUntil(handle(event.data.json())))
addEventListener('notificationclick', event => event.waitUntil(clients.openWindow('/')))

async function handle(push) {
  if (push.type === 'push.message') {
    const { conversation, sender, message } = push
    const body = push.text ?? message.content
    return registration.showNotification(sender.name ?? 'Tea shop', { body, tag: conversation.id })
  }
  for (const shown of await registration.getNotifications({ tag: push.conversation_id })) shown.close()
}
