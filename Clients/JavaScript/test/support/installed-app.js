import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { skipUnless } from './skip.js'

const repository = new URL('../../../../', import.meta.url)
const DEBIAN = '/usr/share/nodejs'
const REACT = ['react', 'react-dom', 'scheduler', '@types/react', '@types/scheduler']

export const skip = skipUnless(!spawnSync('esbuild', ['--version']).error, 'needs esbuild') ||
  skipUnless(REACT.every(name => existsSync(join(DEBIAN, name))), "needs Debian's node-react and node-react-dom")

/** The blocks of code in a page of the guide. @returns {string[]} */
export const codeOf = page =>
  [...readFileSync(new URL(`docs/guide/${page}`, repository), 'utf8').matchAll(/^```(?:jsx|html)\n(.*?)^```/gms)]
    .map(([, code]) => code)

/**
 * An application's folder outside the checkout, with Debian's React. It has the packed library as `roost-client`, and
 * as `from-root` what a git URL installs.
 */
export class InstalledApp {
  directory = mkdtempSync(join(tmpdir(), 'roost-app-'))

  constructor() {
    for (const path of ['package.json', 'Clients/JavaScript']) {
      cpSync(new URL(path, repository), join(this.directory, 'clone', path), { recursive: true })
    }
    const packages = ['roost-client@file:clone/Clients/JavaScript', 'from-root@file:clone']
    this.run('npm', 'install', '--offline', '--install-links', '--prefix', '.', '--cache', 'cache', ...packages)
    this.hadReact = existsSync(join(this.directory, 'node_modules/react'))
    mkdirSync(join(this.directory, 'node_modules/@types'))
    for (const name of REACT) {
      cpSync(join(DEBIAN, name), join(this.directory, 'node_modules', name), { recursive: true, dereference: true })
    }
  }

  run(program, ...parameters) {
    return execFileSync(program, parameters, { cwd: this.directory, encoding: 'utf8', maxBuffer: 2 ** 25 })
  }

  write(name, text) { writeFileSync(join(this.directory, name), text) }

  bundle(entry, ...options) { return this.run('esbuild', entry, '--bundle', '--jsx=automatic', ...options) }

  remove() { rmSync(this.directory, { recursive: true, force: true }) }
}
