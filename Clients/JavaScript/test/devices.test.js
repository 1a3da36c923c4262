import { after, afterEach, before, suite } from 'node:test'
import { testClocks } from './devices/clocks.js'
import { testWhatIsGone } from './devices/gone.js'
import { testLoading } from './devices/loading.js'
import { testPeople } from './devices/people.js'
import { testSending } from './devices/sending.js'
import { testSigningIn } from './devices/signing-in.js'
import { testVisits } from './devices/visits.js'
import { Cluster, skip } from './support/cluster.js'
import { Device } from './support/devices.js'

// The tests are in `devices/`. They share this cluster, because starting one takes seconds.
suite('the devices of a real cluster', { skip }, () => {
  let cluster
  const devices = []
  const device = async (who, fields) => {
    devices.push(await Device.of(cluster.urls, who, fields))
    return devices.at(-1)
  }
  /** Ann's group with Bob, open on both sides. */
  const group = async () => {
    const [ann, bob] = [await device('ann'), await device('bob')]
    const hers = await ann.roost.createGroup({ name: 'Tea', people: [bob.id] })
    return { ann, bob, hers, his: await bob.roost.open(hers.id), id: hers.id }
  }

  before(async () => { cluster = await Cluster.start(21_200, { nodes: 1, config: { partitions: 4 } }) })
  afterEach(() => Promise.all(devices.splice(0).map(({ roost }) => roost.close())))
  after(() => cluster?.stop())

  for (const tests of [testWhatIsGone, testPeople, testSending, testClocks, testLoading, testVisits, testSigningIn]) {
    tests({ device, group })
  }
})
