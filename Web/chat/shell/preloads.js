import { preloads } from '../base/on-demand.js'

// What the shell and the floors below the features load on demand. Each feature names its own modules.
preloads.push(
  'conversation/attachments/camera.js', 'conversation/dialogs/details.js', 'shell/dialogs/directory.js',
  'conversation/dialogs/emoji-picker.js', 'conversation/attachments/viewer.js', 'conversation/dialogs/forward.js',
  'conversation/groups/accept-invite.js', 'shell/dialogs/invite.js', 'conversation/groups/invite-links.js',
  'shell/dialogs/new-chat.js', 'shell/dialogs/new-group.js', 'shell/dialogs/people.js',
  'conversation/dialogs/person.js', 'conversation/dialogs/reactions.js', 'conversation/dialogs/receipts.js',
  'conversation/groups/restrict.js', 'conversation/dialogs/selection.js', 'shell/dialogs/settings.js',
  'conversation/dialogs/help.js', 'conversation/list/hover.js', 'conversation/intro.js', 'conversation/groups/join.js',
  'conversation/composer/mention-hint.js', 'conversation/attachments/animation.js',
  'conversation/attachments/voice-note.js', 'base/markdown/view.js', 'shell/sidebar/search-results.js',
  'conversation/composer/mention-list.js', 'shell/welcome/waiting.js', 'conversation/attachments/pictures.js',
  'conversation/attachments/thumbnail.js', 'conversation/composer/emoji-completion.js', 'base/text/contacts.js',
  'conversation/dialogs/notification-level.js', 'conversation/composer/unfinished-edits.js', 'base/text/chat-links.js',
)
