// Prism runs in a thread of its own, which the page can end: some texts keep its regular expressions busy for minutes.
import { filesOf } from './languages.js'
import { runsOf } from './runs.js'

// Prism reads this setting as it starts. Without it, Prism would answer the page's messages too, with HTML.
Reflect.set(globalThis, 'Prism', { disableWorkerMessageHandler: true })

// A request without a text only loads the grammar, so that a slow network does not count against the deadline.
addEventListener('message', async ({ data: { grammar, text = '' } }) => {
  try {
    for (const file of filesOf(grammar)) await import(`../../${file}`)
    const prism = Reflect.get(globalThis, 'Prism')
    postMessage(runsOf(prism.tokenize(text, prism.languages[grammar])))
  } catch {
    postMessage(null)
  }
})
postMessage('ready')
