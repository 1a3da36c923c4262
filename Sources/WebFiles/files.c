// Written by Web/embed.
#include "WebFiles.h"

struct web_file web_file(size_t number) {
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client.js"
        };
        return (struct web_file){"Clients/JavaScript/client.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/account.js"
        };
        return (struct web_file){"Clients/JavaScript/client/account.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/archive.js"
        };
        return (struct web_file){"Clients/JavaScript/client/archive.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/backoff.js"
        };
        return (struct web_file){"Clients/JavaScript/client/backoff.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/badge.js"
        };
        return (struct web_file){"Clients/JavaScript/client/badge.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/blob-records.js"
        };
        return (struct web_file){"Clients/JavaScript/client/blob-records.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/blocks.js"
        };
        return (struct web_file){"Clients/JavaScript/client/blocks.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/bookmark.js"
        };
        return (struct web_file){"Clients/JavaScript/client/bookmark.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/buttons.js"
        };
        return (struct web_file){"Clients/JavaScript/client/buttons.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/calling.js"
        };
        return (struct web_file){"Clients/JavaScript/client/calling.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/calls/call-machine.js"
        };
        return (struct web_file){"Clients/JavaScript/client/calls/call-machine.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/calls/call-timers.js"
        };
        return (struct web_file){"Clients/JavaScript/client/calls/call-timers.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/calls/calls.js"
        };
        return (struct web_file){"Clients/JavaScript/client/calls/calls.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/calls/capture.js"
        };
        return (struct web_file){"Clients/JavaScript/client/calls/capture.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/calls/peer.js"
        };
        return (struct web_file){"Clients/JavaScript/client/calls/peer.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/calls/signals.js"
        };
        return (struct web_file){"Clients/JavaScript/client/calls/signals.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/catalog.js"
        };
        return (struct web_file){"Clients/JavaScript/client/catalog.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/causes.js"
        };
        return (struct web_file){"Clients/JavaScript/client/causes.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/chat.js"
        };
        return (struct web_file){"Clients/JavaScript/client/chat.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/clock.js"
        };
        return (struct web_file){"Clients/JavaScript/client/clock.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/connection.js"
        };
        return (struct web_file){"Clients/JavaScript/client/connection.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/contacts.js"
        };
        return (struct web_file){"Clients/JavaScript/client/contacts.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/conversation-copies.js"
        };
        return (struct web_file){"Clients/JavaScript/client/conversation-copies.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/conversations.js"
        };
        return (struct web_file){"Clients/JavaScript/client/conversations.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/copies.js"
        };
        return (struct web_file){"Clients/JavaScript/client/copies.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/core.js"
        };
        return (struct web_file){"Clients/JavaScript/client/core.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/dispatcher.js"
        };
        return (struct web_file){"Clients/JavaScript/client/dispatcher.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/drafts.js"
        };
        return (struct web_file){"Clients/JavaScript/client/drafts.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/environment.js"
        };
        return (struct web_file){"Clients/JavaScript/client/environment.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/errors.js"
        };
        return (struct web_file){"Clients/JavaScript/client/errors.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/events.js"
        };
        return (struct web_file){"Clients/JavaScript/client/events.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/expiring.js"
        };
        return (struct web_file){"Clients/JavaScript/client/expiring.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/expiry.js"
        };
        return (struct web_file){"Clients/JavaScript/client/expiry.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/fallback.js"
        };
        return (struct web_file){"Clients/JavaScript/client/fallback.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/files.js"
        };
        return (struct web_file){"Clients/JavaScript/client/files.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/growing.js"
        };
        return (struct web_file){"Clients/JavaScript/client/growing.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/handed-out.js"
        };
        return (struct web_file){"Clients/JavaScript/client/handed-out.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/hearing.js"
        };
        return (struct web_file){"Clients/JavaScript/client/hearing.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/history.js"
        };
        return (struct web_file){"Clients/JavaScript/client/history.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/http.js"
        };
        return (struct web_file){"Clients/JavaScript/client/http.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/identity.js"
        };
        return (struct web_file){"Clients/JavaScript/client/identity.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/ids.js"
        };
        return (struct web_file){"Clients/JavaScript/client/ids.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/inbox.js"
        };
        return (struct web_file){"Clients/JavaScript/client/inbox.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/indexeddb-store.js"
        };
        return (struct web_file){"Clients/JavaScript/client/indexeddb-store.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/invites.js"
        };
        return (struct web_file){"Clients/JavaScript/client/invites.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/journal.js"
        };
        return (struct web_file){"Clients/JavaScript/client/journal.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/lane.js"
        };
        return (struct web_file){"Clients/JavaScript/client/lane.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/leader.js"
        };
        return (struct web_file){"Clients/JavaScript/client/leader.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/lease.js"
        };
        return (struct web_file){"Clients/JavaScript/client/lease.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/linking.js"
        };
        return (struct web_file){"Clients/JavaScript/client/linking.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/listing.js"
        };
        return (struct web_file){"Clients/JavaScript/client/listing.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/live.js"
        };
        return (struct web_file){"Clients/JavaScript/client/live.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/liveness.js"
        };
        return (struct web_file){"Clients/JavaScript/client/liveness.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/location.js"
        };
        return (struct web_file){"Clients/JavaScript/client/location.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/members.js"
        };
        return (struct web_file){"Clients/JavaScript/client/members.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/memo.js"
        };
        return (struct web_file){"Clients/JavaScript/client/memo.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/memory-store.js"
        };
        return (struct web_file){"Clients/JavaScript/client/memory-store.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/message-list.js"
        };
        return (struct web_file){"Clients/JavaScript/client/message-list.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/message-view.js"
        };
        return (struct web_file){"Clients/JavaScript/client/message-view.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/newest-seen.js"
        };
        return (struct web_file){"Clients/JavaScript/client/newest-seen.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/node-websocket.js"
        };
        return (struct web_file){"Clients/JavaScript/client/node-websocket.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/nodes.js"
        };
        return (struct web_file){"Clients/JavaScript/client/nodes.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/notices.js"
        };
        return (struct web_file){"Clients/JavaScript/client/notices.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/old-copies.js"
        };
        return (struct web_file){"Clients/JavaScript/client/old-copies.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/operations.js"
        };
        return (struct web_file){"Clients/JavaScript/client/operations.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/outbox.js"
        };
        return (struct web_file){"Clients/JavaScript/client/outbox.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/own-changes.js"
        };
        return (struct web_file){"Clients/JavaScript/client/own-changes.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/pending.js"
        };
        return (struct web_file){"Clients/JavaScript/client/pending.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/people.js"
        };
        return (struct web_file){"Clients/JavaScript/client/people.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/polls.js"
        };
        return (struct web_file){"Clients/JavaScript/client/polls.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/presence.js"
        };
        return (struct web_file){"Clients/JavaScript/client/presence.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/previews.js"
        };
        return (struct web_file){"Clients/JavaScript/client/previews.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/program-device.js"
        };
        return (struct web_file){"Clients/JavaScript/client/program-device.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/programs.js"
        };
        return (struct web_file){"Clients/JavaScript/client/programs.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/push.js"
        };
        return (struct web_file){"Clients/JavaScript/client/push.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/reading.js"
        };
        return (struct web_file){"Clients/JavaScript/client/reading.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/receipts.js"
        };
        return (struct web_file){"Clients/JavaScript/client/receipts.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/recent.js"
        };
        return (struct web_file){"Clients/JavaScript/client/recent.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/records.js"
        };
        return (struct web_file){"Clients/JavaScript/client/records.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/refresh.js"
        };
        return (struct web_file){"Clients/JavaScript/client/refresh.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/rejoining.js"
        };
        return (struct web_file){"Clients/JavaScript/client/rejoining.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/renewal.js"
        };
        return (struct web_file){"Clients/JavaScript/client/renewal.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/repeater.js"
        };
        return (struct web_file){"Clients/JavaScript/client/repeater.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/requests.js"
        };
        return (struct web_file){"Clients/JavaScript/client/requests.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/roost.js"
        };
        return (struct web_file){"Clients/JavaScript/client/roost.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/rosters.js"
        };
        return (struct web_file){"Clients/JavaScript/client/rosters.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/scheduling.js"
        };
        return (struct web_file){"Clients/JavaScript/client/scheduling.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/search.js"
        };
        return (struct web_file){"Clients/JavaScript/client/search.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/second-factor.js"
        };
        return (struct web_file){"Clients/JavaScript/client/second-factor.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/sendable.js"
        };
        return (struct web_file){"Clients/JavaScript/client/sendable.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/session.js"
        };
        return (struct web_file){"Clients/JavaScript/client/session.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/settings.js"
        };
        return (struct web_file){"Clients/JavaScript/client/settings.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/socket.js"
        };
        return (struct web_file){"Clients/JavaScript/client/socket.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/sorted.js"
        };
        return (struct web_file){"Clients/JavaScript/client/sorted.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/standing.js"
        };
        return (struct web_file){"Clients/JavaScript/client/standing.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/state.js"
        };
        return (struct web_file){"Clients/JavaScript/client/state.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/streaming.js"
        };
        return (struct web_file){"Clients/JavaScript/client/streaming.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/suspects.js"
        };
        return (struct web_file){"Clients/JavaScript/client/suspects.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/tabs.js"
        };
        return (struct web_file){"Clients/JavaScript/client/tabs.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/team.js"
        };
        return (struct web_file){"Clients/JavaScript/client/team.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/thread-list.js"
        };
        return (struct web_file){"Clients/JavaScript/client/thread-list.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/thread-marks.js"
        };
        return (struct web_file){"Clients/JavaScript/client/thread-marks.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/thread.js"
        };
        return (struct web_file){"Clients/JavaScript/client/thread.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/timeline-view.js"
        };
        return (struct web_file){"Clients/JavaScript/client/timeline-view.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/timeline.js"
        };
        return (struct web_file){"Clients/JavaScript/client/timeline.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/timing.js"
        };
        return (struct web_file){"Clients/JavaScript/client/timing.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/typing.js"
        };
        return (struct web_file){"Clients/JavaScript/client/typing.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/unsent.js"
        };
        return (struct web_file){"Clients/JavaScript/client/unsent.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/uploads.js"
        };
        return (struct web_file){"Clients/JavaScript/client/uploads.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/views.js"
        };
        return (struct web_file){"Clients/JavaScript/client/views.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/web-push.js"
        };
        return (struct web_file){"Clients/JavaScript/client/web-push.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Clients/JavaScript/client/write-buffer.js"
        };
        return (struct web_file){"Clients/JavaScript/client/write-buffer.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/address.js"
        };
        return (struct web_file){"Web/chat/address.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/announcer.js"
        };
        return (struct web_file){"Web/chat/announcer.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/app.js"
        };
        return (struct web_file){"Web/chat/app.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/arrow-keys.js"
        };
        return (struct web_file){"Web/chat/arrow-keys.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/ask.js"
        };
        return (struct web_file){"Web/chat/ask.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/animation.js"
        };
        return (struct web_file){"Web/chat/attachments/animation.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/download.js"
        };
        return (struct web_file){"Web/chat/attachments/download.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/file-tray.js"
        };
        return (struct web_file){"Web/chat/attachments/file-tray.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/message-file.js"
        };
        return (struct web_file){"Web/chat/attachments/message-file.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/photo.js"
        };
        return (struct web_file){"Web/chat/attachments/photo.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/picture-rules.js"
        };
        return (struct web_file){"Web/chat/attachments/picture-rules.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/picture-store.js"
        };
        return (struct web_file){"Web/chat/attachments/picture-store.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/pictures.js"
        };
        return (struct web_file){"Web/chat/attachments/pictures.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/playing-on.js"
        };
        return (struct web_file){"Web/chat/attachments/playing-on.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/thumbnail.js"
        };
        return (struct web_file){"Web/chat/attachments/thumbnail.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/voice-note.js"
        };
        return (struct web_file){"Web/chat/attachments/voice-note.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/waveform.js"
        };
        return (struct web_file){"Web/chat/attachments/waveform.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attachments/zoom.js"
        };
        return (struct web_file){"Web/chat/attachments/zoom.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/attention.js"
        };
        return (struct web_file){"Web/chat/attention.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/avatar.js"
        };
        return (struct web_file){"Web/chat/avatar.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/blocked-sockets.js"
        };
        return (struct web_file){"Web/chat/blocked-sockets.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/calls/actions.js"
        };
        return (struct web_file){"Web/chat/calls/actions.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/calls/buttons.js"
        };
        return (struct web_file){"Web/chat/calls/buttons.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/calls/devices.js"
        };
        return (struct web_file){"Web/chat/calls/devices.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/calls/length.js"
        };
        return (struct web_file){"Web/chat/calls/length.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/calls/line.js"
        };
        return (struct web_file){"Web/chat/calls/line.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/calls/meeting.js"
        };
        return (struct web_file){"Web/chat/calls/meeting.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/calls/notification.js"
        };
        return (struct web_file){"Web/chat/calls/notification.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/calls/tones.js"
        };
        return (struct web_file){"Web/chat/calls/tones.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/calls/wake-lock.js"
        };
        return (struct web_file){"Web/chat/calls/wake-lock.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/calls/window.js"
        };
        return (struct web_file){"Web/chat/calls/window.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/chat-event.js"
        };
        return (struct web_file){"Web/chat/chat/chat-event.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/chat-message.js"
        };
        return (struct web_file){"Web/chat/chat/chat-message.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/chat-view.js"
        };
        return (struct web_file){"Web/chat/chat/chat-view.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/close-with.js"
        };
        return (struct web_file){"Web/chat/chat/close-with.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/conversation-menu.js"
        };
        return (struct web_file){"Web/chat/chat/conversation-menu.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/drafts.js"
        };
        return (struct web_file){"Web/chat/chat/drafts.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/emoji-completion.js"
        };
        return (struct web_file){"Web/chat/chat/emoji-completion.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/formatting.js"
        };
        return (struct web_file){"Web/chat/chat/formatting.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/gone.js"
        };
        return (struct web_file){"Web/chat/chat/gone.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/held-height.js"
        };
        return (struct web_file){"Web/chat/chat/held-height.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/hover.js"
        };
        return (struct web_file){"Web/chat/chat/hover.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/intro.js"
        };
        return (struct web_file){"Web/chat/chat/intro.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/mention-list.js"
        };
        return (struct web_file){"Web/chat/chat/mention-list.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/message-composer.js"
        };
        return (struct web_file){"Web/chat/chat/message-composer.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/message-gestures.js"
        };
        return (struct web_file){"Web/chat/chat/message-gestures.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/message-list.js"
        };
        return (struct web_file){"Web/chat/chat/message-list.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/message-menu.js"
        };
        return (struct web_file){"Web/chat/chat/message-menu.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/message-window.js"
        };
        return (struct web_file){"Web/chat/chat/message-window.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/outgoing.js"
        };
        return (struct web_file){"Web/chat/chat/outgoing.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/places.js"
        };
        return (struct web_file){"Web/chat/chat/places.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/reacting.js"
        };
        return (struct web_file){"Web/chat/chat/reacting.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/read-mark.js"
        };
        return (struct web_file){"Web/chat/chat/read-mark.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/scroll-anchor.js"
        };
        return (struct web_file){"Web/chat/chat/scroll-anchor.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/send-edit.js"
        };
        return (struct web_file){"Web/chat/chat/send-edit.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/unfinished-edits.js"
        };
        return (struct web_file){"Web/chat/chat/unfinished-edits.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/unread-marks.js"
        };
        return (struct web_file){"Web/chat/chat/unread-marks.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/unstarted-chat.js"
        };
        return (struct web_file){"Web/chat/chat/unstarted-chat.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/chat/writing-about.js"
        };
        return (struct web_file){"Web/chat/chat/writing-about.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/clipboard.js"
        };
        return (struct web_file){"Web/chat/clipboard.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/code/colors.js"
        };
        return (struct web_file){"Web/chat/code/colors.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/code/languages.js"
        };
        return (struct web_file){"Web/chat/code/languages.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/code/runs.js"
        };
        return (struct web_file){"Web/chat/code/runs.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/code/worker.js"
        };
        return (struct web_file){"Web/chat/code/worker.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/devices/claim.js"
        };
        return (struct web_file){"Web/chat/devices/claim.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/devices/digits.js"
        };
        return (struct web_file){"Web/chat/devices/digits.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/devices/list.js"
        };
        return (struct web_file){"Web/chat/devices/list.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/devices/name.js"
        };
        return (struct web_file){"Web/chat/devices/name.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/devices/offer.js"
        };
        return (struct web_file){"Web/chat/devices/offer.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/account.js"
        };
        return (struct web_file){"Web/chat/dialogs/account.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/appearance.js"
        };
        return (struct web_file){"Web/chat/dialogs/appearance.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/camera.js"
        };
        return (struct web_file){"Web/chat/dialogs/camera.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/details.js"
        };
        return (struct web_file){"Web/chat/dialogs/details.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/dialog.js"
        };
        return (struct web_file){"Web/chat/dialogs/dialog.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/directory.js"
        };
        return (struct web_file){"Web/chat/dialogs/directory.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/emoji-picker.js"
        };
        return (struct web_file){"Web/chat/dialogs/emoji-picker.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/emoji.js"
        };
        return (struct web_file){"Web/chat/dialogs/emoji.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/file.js"
        };
        return (struct web_file){"Web/chat/dialogs/file.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/forward.js"
        };
        return (struct web_file){"Web/chat/dialogs/forward.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/help.js"
        };
        return (struct web_file){"Web/chat/dialogs/help.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/invitation.js"
        };
        return (struct web_file){"Web/chat/dialogs/invitation.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/invite-links.js"
        };
        return (struct web_file){"Web/chat/dialogs/invite-links.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/invite.js"
        };
        return (struct web_file){"Web/chat/dialogs/invite.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/new-chat.js"
        };
        return (struct web_file){"Web/chat/dialogs/new-chat.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/new-group.js"
        };
        return (struct web_file){"Web/chat/dialogs/new-group.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/people-picker.js"
        };
        return (struct web_file){"Web/chat/dialogs/people-picker.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/people.js"
        };
        return (struct web_file){"Web/chat/dialogs/people.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/person.js"
        };
        return (struct web_file){"Web/chat/dialogs/person.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/photo-button.js"
        };
        return (struct web_file){"Web/chat/dialogs/photo-button.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/reactions.js"
        };
        return (struct web_file){"Web/chat/dialogs/reactions.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/receipts.js"
        };
        return (struct web_file){"Web/chat/dialogs/receipts.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/recorder.js"
        };
        return (struct web_file){"Web/chat/dialogs/recorder.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/report.js"
        };
        return (struct web_file){"Web/chat/dialogs/report.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/restrict.js"
        };
        return (struct web_file){"Web/chat/dialogs/restrict.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/selection.js"
        };
        return (struct web_file){"Web/chat/dialogs/selection.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/settings.js"
        };
        return (struct web_file){"Web/chat/dialogs/settings.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/show.js"
        };
        return (struct web_file){"Web/chat/dialogs/show.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dialogs/unsaved.js"
        };
        return (struct web_file){"Web/chat/dialogs/unsaved.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/dom.js"
        };
        return (struct web_file){"Web/chat/dom.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/element.js"
        };
        return (struct web_file){"Web/chat/element.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/emoji/ar.json"
        };
        return (struct web_file){"Web/chat/emoji/ar.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/emoji/de.json"
        };
        return (struct web_file){"Web/chat/emoji/de.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/emoji/en.json"
        };
        return (struct web_file){"Web/chat/emoji/en.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/emoji/es.json"
        };
        return (struct web_file){"Web/chat/emoji/es.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/emoji/ja.json"
        };
        return (struct web_file){"Web/chat/emoji/ja.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/errors.js"
        };
        return (struct web_file){"Web/chat/errors.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/find-people.js"
        };
        return (struct web_file){"Web/chat/find-people.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/forget-account.js"
        };
        return (struct web_file){"Web/chat/forget-account.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/groups/creation.js"
        };
        return (struct web_file){"Web/chat/groups/creation.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/groups/deletion.js"
        };
        return (struct web_file){"Web/chat/groups/deletion.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/groups/description.js"
        };
        return (struct web_file){"Web/chat/groups/description.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/groups/invitation.js"
        };
        return (struct web_file){"Web/chat/groups/invitation.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/groups/join.js"
        };
        return (struct web_file){"Web/chat/groups/join.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/groups/link-box.js"
        };
        return (struct web_file){"Web/chat/groups/link-box.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/groups/open-groups.js"
        };
        return (struct web_file){"Web/chat/groups/open-groups.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/groups/qr-code.js"
        };
        return (struct web_file){"Web/chat/groups/qr-code.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/groups/rules.js"
        };
        return (struct web_file){"Web/chat/groups/rules.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/history/find-day.js"
        };
        return (struct web_file){"Web/chat/history/find-day.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/history/floating-date.js"
        };
        return (struct web_file){"Web/chat/history/floating-date.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/history/go-to-day.js"
        };
        return (struct web_file){"Web/chat/history/go-to-day.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/icon.svg"
        };
        return (struct web_file){"Web/chat/icon.svg", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/icons/192.png"
        };
        return (struct web_file){"Web/chat/icons/192.png", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/icons/512.png"
        };
        return (struct web_file){"Web/chat/icons/512.png", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/icons/apple.png"
        };
        return (struct web_file){"Web/chat/icons/apple.png", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/icons/maskable.png"
        };
        return (struct web_file){"Web/chat/icons/maskable.png", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/index.html"
        };
        return (struct web_file){"Web/chat/index.html", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/keep-current.js"
        };
        return (struct web_file){"Web/chat/keep-current.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/language.js"
        };
        return (struct web_file){"Web/chat/language.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/languages/ar.json"
        };
        return (struct web_file){"Web/chat/languages/ar.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/languages/de.json"
        };
        return (struct web_file){"Web/chat/languages/de.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/languages/en.json"
        };
        return (struct web_file){"Web/chat/languages/en.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/languages/es.json"
        };
        return (struct web_file){"Web/chat/languages/es.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/languages/ja.json"
        };
        return (struct web_file){"Web/chat/languages/ja.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/later/dialog.js"
        };
        return (struct web_file){"Web/chat/later/dialog.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/later/entries.js"
        };
        return (struct web_file){"Web/chat/later/entries.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/later/follow-saved.js"
        };
        return (struct web_file){"Web/chat/later/follow-saved.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/later/marks.js"
        };
        return (struct web_file){"Web/chat/later/marks.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/later/saved-row.js"
        };
        return (struct web_file){"Web/chat/later/saved-row.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/later/search.js"
        };
        return (struct web_file){"Web/chat/later/search.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/later/state.js"
        };
        return (struct web_file){"Web/chat/later/state.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/later/stored.js"
        };
        return (struct web_file){"Web/chat/later/stored.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/manifest.webmanifest"
        };
        return (struct web_file){"Web/chat/manifest.webmanifest", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/markdown/draw.js"
        };
        return (struct web_file){"Web/chat/markdown/draw.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/markdown/fences.js"
        };
        return (struct web_file){"Web/chat/markdown/fences.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/markdown/growing.js"
        };
        return (struct web_file){"Web/chat/markdown/growing.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/markdown/lexer.js"
        };
        return (struct web_file){"Web/chat/markdown/lexer.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/markdown/parts.js"
        };
        return (struct web_file){"Web/chat/markdown/parts.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/markdown/read.js"
        };
        return (struct web_file){"Web/chat/markdown/read.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/markdown/reader.js"
        };
        return (struct web_file){"Web/chat/markdown/reader.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/markdown/view.js"
        };
        return (struct web_file){"Web/chat/markdown/view.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/markdown/worker.js"
        };
        return (struct web_file){"Web/chat/markdown/worker.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/markup.js"
        };
        return (struct web_file){"Web/chat/markup.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/mentions/after-edit.js"
        };
        return (struct web_file){"Web/chat/mentions/after-edit.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/mentions/hint.js"
        };
        return (struct web_file){"Web/chat/mentions/hint.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/mentions/in-threads.js"
        };
        return (struct web_file){"Web/chat/mentions/in-threads.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/mentions/jump.js"
        };
        return (struct web_file){"Web/chat/mentions/jump.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/mentions/list.js"
        };
        return (struct web_file){"Web/chat/mentions/list.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/mentions/outsiders.js"
        };
        return (struct web_file){"Web/chat/mentions/outsiders.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/mentions/search-delay.js"
        };
        return (struct web_file){"Web/chat/mentions/search-delay.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/mentions/unseen.js"
        };
        return (struct web_file){"Web/chat/mentions/unseen.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/menu.js"
        };
        return (struct web_file){"Web/chat/menu.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/messenger.html"
        };
        return (struct web_file){"Web/chat/messenger.html", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/messenger.js"
        };
        return (struct web_file){"Web/chat/messenger.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/microphone.js"
        };
        return (struct web_file){"Web/chat/microphone.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/new-day.js"
        };
        return (struct web_file){"Web/chat/new-day.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/notes.js"
        };
        return (struct web_file){"Web/chat/notes.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/notification-offer.js"
        };
        return (struct web_file){"Web/chat/notification-offer.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/notifications.js"
        };
        return (struct web_file){"Web/chat/notifications.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/notify.js"
        };
        return (struct web_file){"Web/chat/notify.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/offline.js"
        };
        return (struct web_file){"Web/chat/offline.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/page.js"
        };
        return (struct web_file){"Web/chat/page.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/people-pages.js"
        };
        return (struct web_file){"Web/chat/people-pages.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/people.js"
        };
        return (struct web_file){"Web/chat/people.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/phone/install.js"
        };
        return (struct web_file){"Web/chat/phone/install.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/phone/installable.js"
        };
        return (struct web_file){"Web/chat/phone/installable.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/phone/location.js"
        };
        return (struct web_file){"Web/chat/phone/location.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/phone/map-link.js"
        };
        return (struct web_file){"Web/chat/phone/map-link.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/phone/share.js"
        };
        return (struct web_file){"Web/chat/phone/share.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/phone/shared-draft.js"
        };
        return (struct web_file){"Web/chat/phone/shared-draft.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/phone/start.js"
        };
        return (struct web_file){"Web/chat/phone/start.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/pins/bar.js"
        };
        return (struct web_file){"Web/chat/pins/bar.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/pins/follow.js"
        };
        return (struct web_file){"Web/chat/pins/follow.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/pins/lines.js"
        };
        return (struct web_file){"Web/chat/pins/lines.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/polls/new-poll.js"
        };
        return (struct web_file){"Web/chat/polls/new-poll.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/polls/options.js"
        };
        return (struct web_file){"Web/chat/polls/options.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/polls/poll.js"
        };
        return (struct web_file){"Web/chat/polls/poll.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/polls/votes.js"
        };
        return (struct web_file){"Web/chat/polls/votes.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/popover.js"
        };
        return (struct web_file){"Web/chat/popover.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/previews/card.js"
        };
        return (struct web_file){"Web/chat/previews/card.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/previews/draft-preview.js"
        };
        return (struct web_file){"Web/chat/previews/draft-preview.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/previews/late.js"
        };
        return (struct web_file){"Web/chat/previews/late.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/previews/link.js"
        };
        return (struct web_file){"Web/chat/previews/link.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/programs/agents.js"
        };
        return (struct web_file){"Web/chat/programs/agents.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/programs/buttons.js"
        };
        return (struct web_file){"Web/chat/programs/buttons.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/programs/credentials.js"
        };
        return (struct web_file){"Web/chat/programs/credentials.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/programs/hooks.js"
        };
        return (struct web_file){"Web/chat/programs/hooks.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/provider-login.js"
        };
        return (struct web_file){"Web/chat/provider-login.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/quiet/availability.js"
        };
        return (struct web_file){"Web/chat/quiet/availability.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/quiet/level.js"
        };
        return (struct web_file){"Web/chat/quiet/level.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/quiet/quiet-time.js"
        };
        return (struct web_file){"Web/chat/quiet/quiet-time.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/quiet/status.js"
        };
        return (struct web_file){"Web/chat/quiet/status.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/quiet/week.js"
        };
        return (struct web_file){"Web/chat/quiet/week.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/recover.js"
        };
        return (struct web_file){"Web/chat/recover.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/rights.js"
        };
        return (struct web_file){"Web/chat/rights.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/roost.js"
        };
        return (struct web_file){"Web/chat/roost.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/route.js"
        };
        return (struct web_file){"Web/chat/route.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/saved/card.js"
        };
        return (struct web_file){"Web/chat/saved/card.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/saved/forward.js"
        };
        return (struct web_file){"Web/chat/saved/forward.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/saved/line.js"
        };
        return (struct web_file){"Web/chat/saved/line.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/saved/note.js"
        };
        return (struct web_file){"Web/chat/saved/note.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/saved/originals.js"
        };
        return (struct web_file){"Web/chat/saved/originals.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/saved/save.js"
        };
        return (struct web_file){"Web/chat/saved/save.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/scheduled/attempt.js"
        };
        return (struct web_file){"Web/chat/scheduled/attempt.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/scheduled/edit.js"
        };
        return (struct web_file){"Web/chat/scheduled/edit.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/scheduled/hold.js"
        };
        return (struct web_file){"Web/chat/scheduled/hold.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/scheduled/line.js"
        };
        return (struct web_file){"Web/chat/scheduled/line.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/scheduled/pause.js"
        };
        return (struct web_file){"Web/chat/scheduled/pause.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/scheduled/remind.js"
        };
        return (struct web_file){"Web/chat/scheduled/remind.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/scheduled/row.js"
        };
        return (struct web_file){"Web/chat/scheduled/row.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/scheduled/send-later.js"
        };
        return (struct web_file){"Web/chat/scheduled/send-later.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/scheduled/time-dialog.js"
        };
        return (struct web_file){"Web/chat/scheduled/time-dialog.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/scheduled/times.js"
        };
        return (struct web_file){"Web/chat/scheduled/times.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/scheduled/unfinished.js"
        };
        return (struct web_file){"Web/chat/scheduled/unfinished.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/scheduled/words.js"
        };
        return (struct web_file){"Web/chat/scheduled/words.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/second-factor/enrol.js"
        };
        return (struct web_file){"Web/chat/second-factor/enrol.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/second-factor/settings.js"
        };
        return (struct web_file){"Web/chat/second-factor/settings.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/second-factor/sign-in.js"
        };
        return (struct web_file){"Web/chat/second-factor/sign-in.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/selecting/batch.js"
        };
        return (struct web_file){"Web/chat/selecting/batch.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/selecting/picks.js"
        };
        return (struct web_file){"Web/chat/selecting/picks.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/selecting/selection.js"
        };
        return (struct web_file){"Web/chat/selecting/selection.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/selecting/transcript.js"
        };
        return (struct web_file){"Web/chat/selecting/transcript.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/shortcuts.js"
        };
        return (struct web_file){"Web/chat/shortcuts.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/best-match.js"
        };
        return (struct web_file){"Web/chat/sidebar/best-match.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/connection-notice.js"
        };
        return (struct web_file){"Web/chat/sidebar/connection-notice.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/conversation-list.js"
        };
        return (struct web_file){"Web/chat/sidebar/conversation-list.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/conversation-row.js"
        };
        return (struct web_file){"Web/chat/sidebar/conversation-row.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/filters.js"
        };
        return (struct web_file){"Web/chat/sidebar/filters.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/hits.js"
        };
        return (struct web_file){"Web/chat/sidebar/hits.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/open-row.js"
        };
        return (struct web_file){"Web/chat/sidebar/open-row.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/operators.js"
        };
        return (struct web_file){"Web/chat/sidebar/operators.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/other-list.js"
        };
        return (struct web_file){"Web/chat/sidebar/other-list.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/query.js"
        };
        return (struct web_file){"Web/chat/sidebar/query.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/result-rows.js"
        };
        return (struct web_file){"Web/chat/sidebar/result-rows.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/search-results.js"
        };
        return (struct web_file){"Web/chat/sidebar/search-results.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/waiting-line.js"
        };
        return (struct web_file){"Web/chat/sidebar/waiting-line.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sidebar/waiting.js"
        };
        return (struct web_file){"Web/chat/sidebar/waiting.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sign-in.js"
        };
        return (struct web_file){"Web/chat/sign-in.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sign-on-again.js"
        };
        return (struct web_file){"Web/chat/sign-on-again.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/some-people.js"
        };
        return (struct web_file){"Web/chat/some-people.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/sound.js"
        };
        return (struct web_file){"Web/chat/sound.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/start-worker.js"
        };
        return (struct web_file){"Web/chat/start-worker.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/step.js"
        };
        return (struct web_file){"Web/chat/step.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/storage.js"
        };
        return (struct web_file){"Web/chat/storage.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles.js"
        };
        return (struct web_file){"Web/chat/styles.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/base.css"
        };
        return (struct web_file){"Web/chat/styles/base.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/buttons.css"
        };
        return (struct web_file){"Web/chat/styles/buttons.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/calls.css"
        };
        return (struct web_file){"Web/chat/styles/calls.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/chat.css"
        };
        return (struct web_file){"Web/chat/styles/chat.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/code.css"
        };
        return (struct web_file){"Web/chat/styles/code.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/colors.css"
        };
        return (struct web_file){"Web/chat/styles/colors.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/compact.css"
        };
        return (struct web_file){"Web/chat/styles/compact.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/dialogs.css"
        };
        return (struct web_file){"Web/chat/styles/dialogs.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/files.css"
        };
        return (struct web_file){"Web/chat/styles/files.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/frame.css"
        };
        return (struct web_file){"Web/chat/styles/frame.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/history.css"
        };
        return (struct web_file){"Web/chat/styles/history.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/hover.css"
        };
        return (struct web_file){"Web/chat/styles/hover.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/later.css"
        };
        return (struct web_file){"Web/chat/styles/later.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/linking.css"
        };
        return (struct web_file){"Web/chat/styles/linking.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/markdown.css"
        };
        return (struct web_file){"Web/chat/styles/markdown.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/mentions.css"
        };
        return (struct web_file){"Web/chat/styles/mentions.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/menus.css"
        };
        return (struct web_file){"Web/chat/styles/menus.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/message.css"
        };
        return (struct web_file){"Web/chat/styles/message.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/messenger.css"
        };
        return (struct web_file){"Web/chat/styles/messenger.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/page.css"
        };
        return (struct web_file){"Web/chat/styles/page.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/person.css"
        };
        return (struct web_file){"Web/chat/styles/person.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/picker.css"
        };
        return (struct web_file){"Web/chat/styles/picker.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/pins.css"
        };
        return (struct web_file){"Web/chat/styles/pins.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/polls.css"
        };
        return (struct web_file){"Web/chat/styles/polls.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/previews.css"
        };
        return (struct web_file){"Web/chat/styles/previews.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/provider-login.css"
        };
        return (struct web_file){"Web/chat/styles/provider-login.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/saved.css"
        };
        return (struct web_file){"Web/chat/styles/saved.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/scheduled.css"
        };
        return (struct web_file){"Web/chat/styles/scheduled.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/second-factor.css"
        };
        return (struct web_file){"Web/chat/styles/second-factor.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/selecting.css"
        };
        return (struct web_file){"Web/chat/styles/selecting.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/sidebar.css"
        };
        return (struct web_file){"Web/chat/styles/sidebar.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/team.css"
        };
        return (struct web_file){"Web/chat/styles/team.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/threads.css"
        };
        return (struct web_file){"Web/chat/styles/threads.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/thumbnail.css"
        };
        return (struct web_file){"Web/chat/styles/thumbnail.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/viewer.css"
        };
        return (struct web_file){"Web/chat/styles/viewer.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/styles/voice.css"
        };
        return (struct web_file){"Web/chat/styles/voice.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/bar.js"
        };
        return (struct web_file){"Web/chat/team/bar.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/current.js"
        };
        return (struct web_file){"Web/chat/team/current.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/follow.js"
        };
        return (struct web_file){"Web/chat/team/follow.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/groups.js"
        };
        return (struct web_file){"Web/chat/team/groups.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/guest-note.js"
        };
        return (struct web_file){"Web/chat/team/guest-note.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/invites.js"
        };
        return (struct web_file){"Web/chat/team/invites.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/logo.js"
        };
        return (struct web_file){"Web/chat/team/logo.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/ownerless.js"
        };
        return (struct web_file){"Web/chat/team/ownerless.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/page.js"
        };
        return (struct web_file){"Web/chat/team/page.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/people.js"
        };
        return (struct web_file){"Web/chat/team/people.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/removal.js"
        };
        return (struct web_file){"Web/chat/team/removal.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/reset-links.js"
        };
        return (struct web_file){"Web/chat/team/reset-links.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/reset-notice.js"
        };
        return (struct web_file){"Web/chat/team/reset-notice.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/reset.js"
        };
        return (struct web_file){"Web/chat/team/reset.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/settings.js"
        };
        return (struct web_file){"Web/chat/team/settings.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/setup.js"
        };
        return (struct web_file){"Web/chat/team/setup.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/sign-on.js"
        };
        return (struct web_file){"Web/chat/team/sign-on.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/team/sign-up-offer.js"
        };
        return (struct web_file){"Web/chat/team/sign-up-offer.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/teaser.js"
        };
        return (struct web_file){"Web/chat/teaser.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/browser-name.js"
        };
        return (struct web_file){"Web/chat/text/browser-name.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/code-block.js"
        };
        return (struct web_file){"Web/chat/text/code-block.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/contacts.js"
        };
        return (struct web_file){"Web/chat/text/contacts.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/events.js"
        };
        return (struct web_file){"Web/chat/text/events.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/excerpt.js"
        };
        return (struct web_file){"Web/chat/text/excerpt.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/fold.js"
        };
        return (struct web_file){"Web/chat/text/fold.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/format.js"
        };
        return (struct web_file){"Web/chat/text/format.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/links.js"
        };
        return (struct web_file){"Web/chat/text/links.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/markdown-words.js"
        };
        return (struct web_file){"Web/chat/text/markdown-words.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/mentions.js"
        };
        return (struct web_file){"Web/chat/text/mentions.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/names.js"
        };
        return (struct web_file){"Web/chat/text/names.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/parse.js"
        };
        return (struct web_file){"Web/chat/text/parse.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/rich-text.js"
        };
        return (struct web_file){"Web/chat/text/rich-text.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/summary.js"
        };
        return (struct web_file){"Web/chat/text/summary.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/text/time.js"
        };
        return (struct web_file){"Web/chat/text/time.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/theme.js"
        };
        return (struct web_file){"Web/chat/theme.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/threads/count.js"
        };
        return (struct web_file){"Web/chat/threads/count.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/threads/list.js"
        };
        return (struct web_file){"Web/chat/threads/list.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/threads/locate.js"
        };
        return (struct web_file){"Web/chat/threads/locate.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/threads/marks.js"
        };
        return (struct web_file){"Web/chat/threads/marks.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/threads/panel.js"
        };
        return (struct web_file){"Web/chat/threads/panel.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/threads/reveal-root.js"
        };
        return (struct web_file){"Web/chat/threads/reveal-root.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/threads/rootless-bar.js"
        };
        return (struct web_file){"Web/chat/threads/rootless-bar.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/threads/rootless.js"
        };
        return (struct web_file){"Web/chat/threads/rootless.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/threads/thread-chat.js"
        };
        return (struct web_file){"Web/chat/threads/thread-chat.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/threads/unread-replies.js"
        };
        return (struct web_file){"Web/chat/threads/unread-replies.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/thrown-out.js"
        };
        return (struct web_file){"Web/chat/thrown-out.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/unsent/follow.js"
        };
        return (struct web_file){"Web/chat/unsent/follow.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/unsent/former-user.js"
        };
        return (struct web_file){"Web/chat/unsent/former-user.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/unsent/in-chat.js"
        };
        return (struct web_file){"Web/chat/unsent/in-chat.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/unsent/persist.js"
        };
        return (struct web_file){"Web/chat/unsent/persist.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/unsent/question.js"
        };
        return (struct web_file){"Web/chat/unsent/question.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/unsent/switch-accounts.js"
        };
        return (struct web_file){"Web/chat/unsent/switch-accounts.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/updates.js"
        };
        return (struct web_file){"Web/chat/updates.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/chat/worker.js"
        };
        return (struct web_file){"Web/chat/worker.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/charts/links.js"
        };
        return (struct web_file){"Web/dashboard/charts/links.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/charts/partitions.js"
        };
        return (struct web_file){"Web/dashboard/charts/partitions.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/charts/sparkline.js"
        };
        return (struct web_file){"Web/dashboard/charts/sparkline.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/draw/draw.js"
        };
        return (struct web_file){"Web/dashboard/draw/draw.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/draw/elements.js"
        };
        return (struct web_file){"Web/dashboard/draw/elements.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/draw/words.js"
        };
        return (struct web_file){"Web/dashboard/draw/words.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/images/trouble.svg"
        };
        return (struct web_file){"Web/dashboard/images/trouble.svg", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/images/well.svg"
        };
        return (struct web_file){"Web/dashboard/images/well.svg", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/index.html"
        };
        return (struct web_file){"Web/dashboard/index.html", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/main.js"
        };
        return (struct web_file){"Web/dashboard/main.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/actions.js"
        };
        return (struct web_file){"Web/dashboard/model/actions.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/admin.js"
        };
        return (struct web_file){"Web/dashboard/model/admin.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/audit.js"
        };
        return (struct web_file){"Web/dashboard/model/audit.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/changes.js"
        };
        return (struct web_file){"Web/dashboard/model/changes.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/delivery.js"
        };
        return (struct web_file){"Web/dashboard/model/delivery.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/device-names.js"
        };
        return (struct web_file){"Web/dashboard/model/device-names.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/fate.js"
        };
        return (struct web_file){"Web/dashboard/model/fate.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/groups.js"
        };
        return (struct web_file){"Web/dashboard/model/groups.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/history.js"
        };
        return (struct web_file){"Web/dashboard/model/history.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/log.js"
        };
        return (struct web_file){"Web/dashboard/model/log.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/login.js"
        };
        return (struct web_file){"Web/dashboard/model/login.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/look.js"
        };
        return (struct web_file){"Web/dashboard/model/look.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/metrics.js"
        };
        return (struct web_file){"Web/dashboard/model/metrics.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/overview.js"
        };
        return (struct web_file){"Web/dashboard/model/overview.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/people.js"
        };
        return (struct web_file){"Web/dashboard/model/people.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/sign-on.js"
        };
        return (struct web_file){"Web/dashboard/model/sign-on.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/team.js"
        };
        return (struct web_file){"Web/dashboard/model/team.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/model/watch.js"
        };
        return (struct web_file){"Web/dashboard/model/watch.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/pages/conversation.js"
        };
        return (struct web_file){"Web/dashboard/pages/conversation.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/pages/find.js"
        };
        return (struct web_file){"Web/dashboard/pages/find.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/pages/groups.js"
        };
        return (struct web_file){"Web/dashboard/pages/groups.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/pages/hooks.js"
        };
        return (struct web_file){"Web/dashboard/pages/hooks.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/pages/keys.js"
        };
        return (struct web_file){"Web/dashboard/pages/keys.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/pages/message.js"
        };
        return (struct web_file){"Web/dashboard/pages/message.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/pages/node.js"
        };
        return (struct web_file){"Web/dashboard/pages/node.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/pages/overview.js"
        };
        return (struct web_file){"Web/dashboard/pages/overview.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/pages/people.js"
        };
        return (struct web_file){"Web/dashboard/pages/people.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/pages/reports.js"
        };
        return (struct web_file){"Web/dashboard/pages/reports.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/pages/user.js"
        };
        return (struct web_file){"Web/dashboard/pages/user.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/pages/visit.js"
        };
        return (struct web_file){"Web/dashboard/pages/visit.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/account.js"
        };
        return (struct web_file){"Web/dashboard/parts/account.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/agent-tokens.js"
        };
        return (struct web_file){"Web/dashboard/parts/agent-tokens.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/command.js"
        };
        return (struct web_file){"Web/dashboard/parts/command.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/confirm.js"
        };
        return (struct web_file){"Web/dashboard/parts/confirm.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/elsewhere.js"
        };
        return (struct web_file){"Web/dashboard/parts/elsewhere.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/glance.js"
        };
        return (struct web_file){"Web/dashboard/parts/glance.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/group-choice.js"
        };
        return (struct web_file){"Web/dashboard/parts/group-choice.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/happened.js"
        };
        return (struct web_file){"Web/dashboard/parts/happened.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/header.js"
        };
        return (struct web_file){"Web/dashboard/parts/header.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/journey.js"
        };
        return (struct web_file){"Web/dashboard/parts/journey.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/links.js"
        };
        return (struct web_file){"Web/dashboard/parts/links.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/lost.js"
        };
        return (struct web_file){"Web/dashboard/parts/lost.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/menu.js"
        };
        return (struct web_file){"Web/dashboard/parts/menu.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/nodes.js"
        };
        return (struct web_file){"Web/dashboard/parts/nodes.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/pushes.js"
        };
        return (struct web_file){"Web/dashboard/parts/pushes.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/refused.js"
        };
        return (struct web_file){"Web/dashboard/parts/refused.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/repairs.js"
        };
        return (struct web_file){"Web/dashboard/parts/repairs.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/sign-in.js"
        };
        return (struct web_file){"Web/dashboard/parts/sign-in.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/sign.js"
        };
        return (struct web_file){"Web/dashboard/parts/sign.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/table.js"
        };
        return (struct web_file){"Web/dashboard/parts/table.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/team.js"
        };
        return (struct web_file){"Web/dashboard/parts/team.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/time.js"
        };
        return (struct web_file){"Web/dashboard/parts/time.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/verdict.js"
        };
        return (struct web_file){"Web/dashboard/parts/verdict.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/parts/vitals.js"
        };
        return (struct web_file){"Web/dashboard/parts/vitals.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/styles/charts.css"
        };
        return (struct web_file){"Web/dashboard/styles/charts.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/styles/colors.css"
        };
        return (struct web_file){"Web/dashboard/styles/colors.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/styles/forms.css"
        };
        return (struct web_file){"Web/dashboard/styles/forms.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/styles/header.css"
        };
        return (struct web_file){"Web/dashboard/styles/header.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/styles/journey.css"
        };
        return (struct web_file){"Web/dashboard/styles/journey.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/styles/nodes.css"
        };
        return (struct web_file){"Web/dashboard/styles/nodes.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/styles/page.css"
        };
        return (struct web_file){"Web/dashboard/styles/page.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/styles/tables.css"
        };
        return (struct web_file){"Web/dashboard/styles/tables.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/dashboard/styles/verdict.css"
        };
        return (struct web_file){"Web/dashboard/styles/verdict.css", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/reference/admin/openapi.json"
        };
        return (struct web_file){"Web/reference/admin/openapi.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/reference/asyncapi.json"
        };
        return (struct web_file){"Web/reference/asyncapi.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "../../Web/reference/openapi.json"
        };
        return (struct web_file){"Web/reference/openapi.json", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/javascript/marked/marked.min.js"
        };
        return (struct web_file){"/usr/share/javascript/marked/marked.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-core.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-core.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-bash.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-bash.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-c.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-c.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-clike.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-clike.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-cpp.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-cpp.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-csharp.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-csharp.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-css.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-css.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-dart.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-dart.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-diff.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-diff.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-docker.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-docker.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-go.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-go.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-hcl.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-hcl.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-ini.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-ini.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-java.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-java.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-javascript.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-javascript.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-json.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-json.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-jsx.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-jsx.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-kotlin.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-kotlin.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-lua.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-lua.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-makefile.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-makefile.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-markup.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-markup.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-markup-templating.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-markup-templating.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-php.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-php.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-powershell.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-powershell.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-python.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-python.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-r.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-r.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-ruby.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-ruby.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-rust.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-rust.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-scala.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-scala.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-sql.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-sql.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-swift.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-swift.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-toml.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-toml.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-tsx.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-tsx.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-typescript.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-typescript.min.js", bytes, sizeof bytes};
    }
    if (number-- == 0) {
        static const unsigned char bytes[] = {
#embed "/usr/share/nodejs/prismjs/components/prism-yaml.min.js"
        };
        return (struct web_file){"/usr/share/nodejs/prismjs/components/prism-yaml.min.js", bytes, sizeof bytes};
    }
    return (struct web_file){0};
}
