import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { HERE } from '../../base/storage.js'
import { when } from '../../base/text/time.js'
import { credentials } from './credentials.js'

/**
 * The section for a group's incoming webhooks.
 * @param {import('/client.js').Chat} chat
 */
export const show = ({ hooks }) => credentials(hooks, {
  purpose: t('Any tool that can post to Slack can post here, such as your monitoring or your CI.'),
  describe({ createdAt, creatorName: name }) {
    const time = when(createdAt, roost.now())
    return name ? t('Created by {name}: {time}', { name, time }) : t('Created: {time}', { time })
  },
  async create(name) {
    const hook = await hooks.create(name)
    // Behind a proxy, the page knows its address better than a node does.
    const url = `${HERE}hooks/${hook.url.split('/').at(-1)}`
    return [hook, { [t('Address')]: url, [t('Try it')]: `curl -d '{"text":"Hello"}' '${url}'` }]
  },
})
