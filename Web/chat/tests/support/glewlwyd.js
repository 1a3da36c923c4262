import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { skipUnless } from '../../../../Clients/JavaScript/test/support/skip.js'
import { untilListening } from './listening.js'

const program = String(spawnSync('sh', ['-c', 'realpath -e "$(command -v glewlwyd)"']).stdout).trim()
/** Where Debian's packages are installed or unpacked. */
const usr = join(program, '../..')
const CREATE = 'import sqlite3, sys; sqlite3.connect("db").executescript(open(sys.argv[1]).read())'

export const skip = skipUnless(program, 'no glewlwyd: tools/install servers')

/** A real OpenID provider with its own pages. It insists on PKCE, and on the way in which a client sends its secret. */
export class Glewlwyd {
  #directory = mkdtempSync(join(tmpdir(), 'roost-glewlwyd-'))
  #process
  #cookie = ''

  async start(port) {
    this.url = `http://127.0.0.1:${port}`
    this.issuer = `${this.url}/api/oidc`
    this.#prepare(port)
    this.#process = spawn(program, ['--config-file=conf'], { cwd: this.#directory })
    let log = ''
    for (const stream of [this.#process.stdout, this.#process.stderr]) stream.on('data', data => (log += data))
    // Glewlwyd logs that it has started before it listens, so only its port shows that it is ready.
    await untilListening(this.#process, port).catch(error => Promise.reject(new Error(`${error.message}:\n${log}`)))
    await this.#become('admin')
    const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
    await this.call('POST', 'mod/plugin', { module: 'oidc', name: 'oidc', parameters: {
      iss: this.issuer, 'jwt-type': 'rsa', 'jwt-key-size': '256', 'jwks-show': true,
      key: privateKey.export({ type: 'pkcs8', format: 'pem' }), cert: publicKey.export({ type: 'spki', format: 'pem' }),
      'access-token-duration': 3600, 'refresh-token-duration': 3600, 'code-duration': 600,
      'auth-type-code-enabled': true, 'auth-type-id-token-enabled': true, 'auth-type-refresh-enabled': true,
      'pkce-allowed': true, 'pkce-required': true, 'name-claim': 'mandatory', 'email-claim': 'mandatory',
    } })
    await this.call('PUT', 'scope/openid', { password_required: true, scheme: {} })
    return this
  }

  #prepare(port) {
    const run = (command, ...rest) => execFileSync(command, rest, { cwd: this.#directory })
    run('python3', '-c', CREATE, `${usr}/share/dbconfig-common/data/glewlwyd/install/sqlite3`)
    // It follows no link out of its folder. Those that lead nowhere are to fonts, and to the file that is copied next.
    spawnSync('cp', ['-RL', `${usr}/share/glewlwyd/webapp`, this.#directory])
    run('cp', `${usr}/share/glewlwyd/templates/config.json`, 'webapp')
    const settings = readFileSync(`${usr}/share/glewlwyd/templates/glewlwyd-debian.conf.properties`, 'utf8')
      .replace('port=4593', `port=${port}\nbind_address="127.0.0.1"\nstatic_files_path="${this.#directory}/webapp"`)
      .replace('_G_EXTRNAL_URL_', this.url).replace('log_mode="file"', 'log_mode="console"')
      .replaceAll('"/usr/lib', `"${usr}/lib`).replace(/^@include.*/m, 'database = { type = "sqlite3"; path = "db"; };')
    writeFileSync(join(this.#directory, 'conf'), settings)
  }

  async register(client_id, address) {
    const client = { client_id, client_secret: 'a+b/c=' }
    await this.call('POST', 'client', {
      ...client, confidential: true, redirect_uri: [address], authorization_type: ['code'], scope: [],
      token_endpoint_auth_method: ['client_secret_basic'],
    })
    return client
  }

  addUser(username, name) {
    const email = `${username}@acme.example`
    return this.call('POST', 'user', { username, name, email, password: 'password', scope: ['openid'] })
  }

  async consent(username, client) {
    await this.#become(username)
    await this.call('PUT', `auth/grant/${client}`, { scope: 'openid' })
    await this.#become('admin')
  }

  async #become(username) {
    this.#cookie = ''
    const login = await this.call('POST', 'auth', { username, password: 'password' })
    ;[this.#cookie] = login.headers.get('set-cookie').split(';')
  }

  async call(method, path, body) {
    const headers = { 'content-type': 'application/json', cookie: this.#cookie }
    const answer = await fetch(`${this.url}/api/${path}/`, { method, headers, body: JSON.stringify(body) })
    assert.ok(answer.ok, `${path}: ${answer.status} ${await answer.text()}`)
    return answer
  }

  async stop() {
    if (this.#process?.kill('SIGKILL')) await once(this.#process, 'exit')
    rmSync(this.#directory, { recursive: true, force: true })
  }
}
