import { RoostError } from '../base/errors.js'

/** @type {[RegExp, string][]} Node's error codes, each with what it means for the user. */
const CAUSES = [
  [/ALTNAME/, 'its certificate is for another host'],
  [/SELF_SIGNED|UNABLE_TO_(GET|VERIFY)/, 'its certificate is not trusted: name its CA in NODE_EXTRA_CA_CERTS'],
  [/ERR_SSL_(WRONG_V|PACKET)|EPROTO/, 'it does not speak TLS: try http://'],
  [/ECONNREFUSED/, 'the connection was refused'],
  [/ENOTFOUND|EAI_AGAIN/, 'its host is unknown'],
  [/ECONNRESET|UND_ERR_SOCKET/, 'it closed the connection: check http:// or https://'],
]

/**
 * Says why a request or a socket has failed. Node's `fetch` keeps that in `cause`, and browsers do not reveal it.
 * @param {any} error
 */
export function causeOf(error) {
  const cause = error?.cause ?? error
  if (cause?.name === 'SyntaxError') return 'its response is not JSON: check the URL'
  return CAUSES.find(([codes]) => codes.test(cause?.code))?.[1] ?? `${cause}`
}

/**
 * Throws if a token cannot open a session. The message never quotes the token, which is a secret.
 * @param {unknown} token
 */
export function checkToken(token) {
  const fault = typeof token !== 'string' ? `must be a string, but its type is ${typeof token}`
    : /[\r\n]/.test(token) ? 'contains a line break: trim it'
    : /[^!-~]/.test(token.trim()) && 'contains a space or a character outside ASCII: pass it without "Bearer"'
  if (fault) throw new RoostError('invalid_field', `the token ${fault}`)
}
