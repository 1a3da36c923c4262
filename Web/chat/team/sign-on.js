import { admission } from '../groups/invitation.js'

/** Returns the label of the first identity provider that has a button on the sign-in page, if there is one. */
export const providerLabel = async () => (await admission()).issuers?.find(({ login }) => login)?.login?.label
