import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { after, before, suite, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { GRAMMARS, filesOf } from '../base/code/languages.js'
import { Scene, skip } from './support/scene.js'

const WEB = new URL('../../', import.meta.url)
const BUILD = fileURLToPath(new URL('build', WEB))

const namesIn = (folder, suffix) => readdirSync(new URL(folder, WEB), { recursive: true })
  .filter(name => name.endsWith(suffix) && !name.startsWith('tests/'))

/** The text of a stylesheet's source, with the files that it imports. */
const sourceOf = url => readFileSync(url, 'utf8').replace(/^@import "(.+)";$/gm, (_, name) => sourceOf(new URL(name, url)))

/** In the page: the rules that the browser reads from a text. Values with `var()` keep their white space there. */
function rulesIn(text) {
  const sheet = new CSSStyleSheet()
  sheet.replaceSync(text)
  return [...sheet.cssRules].map(({ cssText }) => cssText.replace(/\s+/g, ' ').replace(/ ?([,/]) ?/g, '$1')
    .replace(/\( /g, '(').replace(/ \)/g, ')').replace(/\b0\./g, '.').replaceAll("'", '"'))
}

suite('what the build makes of the pages', { skip }, () => {
  let scene, node

  before(async () => {
    scene = await Scene.start(19_550)
    node = scene.cluster.urls[0]
  })
  after(() => scene?.stop())

  test('the SDK is one file of at most 56 kB', async () => {
    const response = await fetch(`${node}/client.js`)
    const size = Number(response.headers.get('content-length'))
    assert.ok(size <= 56_000, `${size} bytes`)
    const text = await response.text()
    assert.doesNotMatch(text, /\b(from|import) ?"\.\//)
    const onDemand = [...text.matchAll(/import\("\.\/(.+?)"\)/g)].map(([, name]) => name)
    assert.ok(onDemand.includes('client/calls/calls.js'))
    for (const name of onDemand) assert.ok((await fetch(`${node}/${name}`)).ok, name)
  })

  test('the node has each file that a grammar needs', async () => {
    for (const name of new Set(GRAMMARS.flatMap(filesOf))) assert.ok((await fetch(`${node}/${name}`)).ok, name)
  })

  test('a browser reads the same rules from each stylesheet as from its source', async () => {
    for (const [folder, server] of [['chat/', node], ['dashboard/', scene.cluster.adminURLs[0]]]) {
      for (const name of namesIn(folder, '.css')) {
        const served = await (await fetch(`${server}/${name}`)).text()
        const source = sourceOf(new URL(folder + name, WEB))
        assert.deepEqual(await scene.page.run(rulesIn, served), await scene.page.run(rulesIn, source), folder + name)
      }
    }
  })

  test('each module runs at its URL in the built-in page, and has the exports of its source', async () => {
    const names = namesIn('chat/', '.js').filter(name => !/(^|\/)(worker|theme)\.js$/.test(name))
    const exports = await scene.page.run(names =>
      Promise.all(names.map(async name => Object.keys(await import(FILES + name)))), names)
    for (const [index, name] of names.entries()) {
      const declared = readFileSync(new URL(`chat/${name}`, WEB), 'utf8')
        .matchAll(/^export (?:async )?(?:function\*?|class|const|let) (\w+)/gm)
      const found = exports[index]
      assert.deepEqual([...declared].map(([, each]) => each).filter(each => !found.includes(each)), [], name)
    }
  })
})

suite('the script that builds the pages', () => {
  let folder
  before(() => { folder = mkdtempSync(join(tmpdir(), 'roost-build-')) })
  after(() => rmSync(folder, { recursive: true }))

  test('leaves its output alone if nothing has changed', () => {
    const output = join(folder, 'Files.swift')
    const build = () => {
      assert.equal(spawnSync(BUILD, [output], { stdio: 'inherit' }).status, 0)
      return statSync(output, { bigint: true }).mtimeNs
    }
    assert.equal(build(), build())
  })

  test('says what to install', () => {
    const python = spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).stdout.trim()
    const options = { encoding: 'utf8', env: { ...process.env, PATH: folder } }
    const { status, stderr } = spawnSync(python, [BUILD, join(folder, 'None.swift')], options)
    assert.equal(status, 1)
    assert.match(stderr, /^error: .* needs Debian's esbuild, .*: run \.\/start --packages\n$/)
  })
})
