// The parser runs in a thread of its own, which the page can end: some texts take it minutes.
import '../../marked.min.js'
import { lexerOf } from './lexer.js'
import { read } from './read.js'

const lex = lexerOf(Reflect.get(globalThis, 'marked'))

addEventListener('message', ({ data }) => {
  try {
    postMessage(read(lex, data))
  } catch {
    postMessage(null)
  }
})
postMessage('ready')
