import { admission } from '../../conversation/groups/invitation.js'

/** Returns the label of the first identity provider that has a button on the sign-in page, if there is one. */
export const providerLabel = async () => labelIn(await admission())

/** Returns the provider's name only if its users get an account without an invite. */
export async function openProviderLabel() {
  const ways = await admission()
  return ways.sign_on_open ? labelIn(ways) : undefined
}

/** @param {Awaited<ReturnType<typeof admission>>} ways */
const labelIn = ({ issuers }) => issuers?.find(({ login }) => login)?.login?.label
