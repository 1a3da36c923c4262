// The system's QR Code generator library, and the one of its macros that Swift needs and cannot import.
#include <qrcodegen/qrcodegen.h>

static const int ROOST_QR_BUFFER_BYTES = qrcodegen_BUFFER_LEN_MAX;
