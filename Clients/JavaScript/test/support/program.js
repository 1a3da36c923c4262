// A program with the default options: `node program.js MODE NODE USERNAME`. It prints what happens, a line each, and
// ends with its input. The modes `listen` and `listen-late` print messages. Each line of input is sent to the user.
import process from 'node:process'
import { createInterface } from 'node:readline'
import { Roost } from '../../client.js'

const [mode, node, username] = process.argv.slice(2)
const roost = new Roost({ nodes: [node] })
const listen = () => roost.on('message', ({ text }) => console.log(`heard ${text}`))
roost.on('status', status => status === 'replaced' && console.log(status))

await roost.login(username, 'correct horse battery')
if (mode === 'listen') listen()
await roost.connect()
if (mode === 'listen-late') listen()
console.log('connected')

for await (const text of createInterface({ input: process.stdin })) {
  await (await roost.openDirect(username)).send(text)
  console.log(`sent ${text}`)
}
await roost.close()
