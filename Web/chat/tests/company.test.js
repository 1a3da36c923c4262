import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { after, before, suite, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { binary } from '../../../Clients/JavaScript/test/support/cluster.js'
import { eventually } from '../../../Clients/JavaScript/test/support/devices.js'
import { setUpTeam } from '../../../Clients/JavaScript/test/support/teams.js'
import { Key } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

suite('a company and its open groups', { skip }, () => {
  let scene, page, bob, cem, help, secret
  const openGroup = name => bob.createGroup({ name, people: [], visibility: 'open', history: 'all' })

  before(async () => {
    scene = await Scene.start(23_850)
    ;({ page, bob, cem } = scene)
    help = await openGroup('it-help')
    secret = await help.send('The Wi-Fi password is swordfish')
    await help.send({ text: 'Only on the first floor', thread: secret.seq })
  })
  after(() => scene?.stop())

  test('a search finds a group that the user has not joined, which is read and then joined', async () => {
    await eventually(async () => (await bob.search('swordfish')).length)
    await scene.search('wi-fi')
    await page.click('.result', 'it-help')
    await page.see('roost-message', 'swordfish')
    await page.see('roost-composer', 'You have not joined this group.')
    await page.click('.replies')
    await page.see('roost-thread roost-message', 'first floor')
    assert.equal(help.conversation.memberCount, 1)
    await page.click('roost-thread [data-part=join]')
    await page.see('roost-view textarea')
    await scene.say(help, 'Thanks')
    await page.run(() => $('roost-results').close())
  })

  test('tags and links get names, but only of groups that the reader may see', async () => {
    const [ops, hidden] = [await openGroup('Ops Berlin'), await bob.createGroup({ name: 'salaries', people: [] })]
    const addressOf = ({ conversationId, seq }) => `${scene.cluster.urls[0]}/#${conversationId}/0/${seq}`
    const links = [addressOf(await ops.send('Deployed')), addressOf(await hidden.send('Raised'))]
    await help.send(`See #ops-berlin and #salaries, ${links.join(' and ')}`)
    await page.see('roost-message a', 'Message in Ops Berlin')
    await page.see('roost-message a', '#ops-berlin')
    assert.deepEqual(await page.run(() => $$('roost-message a').map(link => link.textContent)),
      ['#ops-berlin', 'Message in Ops Berlin', links[1]])
    await page.type('textarea', 'Ask in #ber')
    await page.see('#mentions li', 'Ops Berlin')
    await page.typeBlindly(Key.Enter)
    assert.equal(await scene.field(), 'Ask in #Ops-Berlin ')
    await page.click('roost-message a', '#ops-berlin')
    await page.see('roost-message', 'Deployed')
  })

  test('three colleagues talk in a group without a name', async () => {
    await page.showList()
    await page.click('[data-show=new-chat]')
    await page.click('dialog button', 'New group')
    for (const { me } of [bob, cem]) {
      await page.type('dialog roost-people input', me.username)
      await page.click('dialog roost-people .person button', 'Add')
    }
    await page.click('dialog .primary', 'Create group')
    await page.see('roost-view header', cem.me.username)
    await until(cem.conversations(), ({ items }) => items[0]?.groupChat)
  })

  test('an admin of the team handles a report, and closes a group that she is not in', async () => {
    await setUpTeam(scene.cluster, { name: 'Acme', username: scene.ann.me.username })
    const project = await openGroup('project')
    await project.addPeople([cem.me.id])
    await cem.report(await project.send('The root password is hunter2'), 'A password')
    await page.showList()
    await page.click('.team-bar button', 'Manage team')
    await page.click('summary', 'Reported messages')
    await page.see('.reports li', 'A password')
    await page.click('.reports button', 'View')
    await page.press('hunter2', 'Delete')
    await page.click('.ask .danger', 'Delete for everyone')
    await page.seeNo('hunter2')
    await page.click('roost-view header .about')
    await page.click('summary', 'Group settings')
    await page.click('dialog button', 'Close group')
    await page.click('.ask .danger', 'Close group')
    await page.see('roost-composer', 'This group is closed.')
    await until(project, ({ conversation }) => conversation.closed)
    await page.click('roost-composer button', 'Reopen')
    await until(project, ({ conversation }) => conversation.canSend)
  })

  test('an imported colleague has not joined yet, until they use their link', async () => {
    const folder = `${scene.cluster.directory}/slack`
    const write = (name, list) => writeFileSync(`${folder}/${name}.json`, JSON.stringify(list))
    mkdirSync(`${folder}/sales`, { recursive: true })
    write('users', [{ id: 'U1', name: 'lukas', real_name: 'Lukas Weber' }, { id: 'U2', name: 'ann' }])
    write('channels', [{ id: 'C1', name: 'sales', members: ['U1', 'U2'] }])
    write('sales/2024-01-01', [{ user: 'U1', text: 'From Slack', ts: '1704100000.000100' }])
    execFileSync(binary, ['import', '--from', 'slack', folder, '--user', `U2=${scene.ann.me.username}`],
      { cwd: scene.cluster.directory })
    await scene.open('sales')
    await page.see('roost-message .sender', 'Not joined yet')
    await page.showList()
    await page.click('.team-bar button', 'Manage team')
    await page.click('summary', 'Not joined yet')
    await page.click('dialog button', 'Create links for all')
    await page.click('.ask .danger')
    const [link, ...name] = (await page.until(() => $('dialog textarea')?.value)).trim().split(' ')
    assert.equal(name.join(' '), 'Lukas Weber (lukas)')
    await page.visit(link.replace(/\/\/[^:]+/, '//lukas.localhost'))
    await page.see('h1', 'Welcome, Lukas Weber')
    await page.type('[name=fresh]', 'correct horse battery' + Key.Enter)
    await page.seeNote('Now sign in')
    await page.type('[name=password]', 'correct horse battery' + Key.Enter)
    await page.seeInList('sales')
  })
})
