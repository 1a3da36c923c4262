// A person with the JavaScript SDK. Like `roost ws`, it sends the lines of its input and prints what arrives.

import process from 'node:process'
import { createInterface } from 'node:readline'
import { environment } from '../../Clients/JavaScript/client/base/environment.js'
import { Roost } from '../../Clients/JavaScript/client/api/roost.js'

const [username, password, conversation, ...nodes] = process.argv.slice(2)

const roost = new Roost({ nodes }, { ...environment(), isVisible: () => true })
roost.on('status', () => roost.status === 'online' && console.log('connected to a node'))
roost.on('message', (/** @type {{ text: string }} */ { text }) => console.log(text))
await roost.login(username, password)
await roost.connect()
const chat = await roost.open(conversation)
console.log('has loaded')
roost.conversations().subscribe(() => {})
for await (const line of createInterface(process.stdin)) {
  if (line.startsWith('/search')) chat.pinned().then(() => console.log('needle'), console.log)
  else chat.send(line)
}
