# The pin's firmware. `make test` is what to run after a change; firmware/README.md says what else there is.
#
# Needs (Debian 12): gcc make dpkg-dev libcmocka-dev gcc-arm-none-eabi libnewlib-arm-none-eabi; to run the image also
# qemu-system-arm; for `make proto` also nanopb protobuf-compiler; for `make cppcheck` also cppcheck.

BUILD := build
# `make Q=` shows the commands.
Q ?= @
# Where fetched sources are kept, see fetch.sh.
export DOWNLOADS ?= $(CURDIR)/$(BUILD)/downloads

CC_NATIVE ?= gcc
CC_M4 ?= arm-none-eabi-gcc
SIZE_M4 ?= arm-none-eabi-size
OBJCOPY_M4 ?= arm-none-eabi-objcopy

.DEFAULT_GOAL := native
.DELETE_ON_ERROR:
.SECONDARY:
.PHONY: native m4 test lives-long size reproducible proto faces draw-cost clean

-include core.mk steps.mk art.mk cppcheck.mk

# ---- third party: Debian's patched libsodium and nanopb, see third_party.lock

THIRD := $(BUILD)/third_party
FETCHED := $(THIRD)/unpacked.lock
SODIUM := $(THIRD)/libsodium/src/libsodium
NANOPB := $(THIRD)/nanopb
SODIUM_VERSION_H := $(BUILD)/sodium/sodium/version.h

SODIUM_SOURCES := crypto_sign/ed25519/ref10/keypair.c crypto_sign/ed25519/ref10/open.c crypto_sign/ed25519/ref10/sign.c \
	crypto_core/ed25519/ref10/ed25519_ref10.c crypto_hash/sha256/cp/hash_sha256_cp.c \
	crypto_hash/sha512/cp/hash_sha512_cp.c crypto_verify/sodium/verify.c
NANOPB_SOURCES := pb_common.c pb_decode.c pb_encode.c

$(FETCHED): third_party.lock fetch.sh
	./fetch.sh

# Its sources come with the fetch.
$(addprefix $(SODIUM)/,$(SODIUM_SOURCES)) $(addprefix $(NANOPB)/,$(NANOPB_SOURCES)): $(FETCHED) ;

# What libsodium's configure would make of version.h.in.
$(SODIUM_VERSION_H): $(FETCHED)
	@mkdir -p $(@D)
	$(Q)sed -e 's/@VERSION@/1.0.18/' -e 's/@SODIUM_LIBRARY_VERSION_MAJOR@/10/' -e 's/@SODIUM_LIBRARY_VERSION_MINOR@/3/' \
		-e 's/@SODIUM_LIBRARY_MINIMAL_DEF@/#define SODIUM_LIBRARY_MINIMAL 1/' $(SODIUM)/include/sodium/version.h.in >$@

# ---- flags

# No path and no time of the build gets into an object: `make reproducible` holds it to that.
COMMON := -std=c11 -ffile-prefix-map=$(CURDIR)=. -fno-common
WARN := -Wall -Wextra -Werror -Wpedantic -Wconversion -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wvla
INCLUDE := -Icore -Ihal -Igen -isystem $(NANOPB) -isystem $(SODIUM)/include -isystem $(BUILD)/sodium
# The library's headers include each other by both paths.
SODIUM_FLAGS := -DCONFIGURED=1 -DNATIVE_LITTLE_ENDIAN=1 -I$(BUILD)/sodium -I$(BUILD)/sodium/sodium \
	-I$(SODIUM)/include -I$(SODIUM)/include/sodium
# All sizes are bounded by pin.options, so nanopb needs no text of errors and no 64 bit sizes.
NANOPB_FLAGS := -DPB_NO_ERRMSG=1

NATIVE := $(COMMON) $(NANOPB_FLAGS) -g -O1 -fno-omit-frame-pointer -fsanitize=address,undefined -fno-sanitize-recover=all
# libsodium shifts as C11 leaves undefined, on purpose; what it does to memory is watched all the same.
NATIVE_SODIUM := $(filter-out -fsanitize=% -fno-sanitize-recover=%,$(NATIVE)) -fsanitize=address -O2
M4 := $(COMMON) $(NANOPB_FLAGS) -mcpu=cortex-m4 -mthumb -mfloat-abi=soft -Os -g -ffunction-sections -fdata-sections \
	--specs=nano.specs -fstack-usage

# ---- objects

CORE_SOURCES := $(wildcard core/*.c) $(wildcard gen/*.c)
BOARD_SOURCES := $(wildcard hal/*.c)
objects = $(patsubst %.c,$(BUILD)/$(1)/%.o,$(2))
third_objects = $(patsubst %.c,$(BUILD)/$(1)/sodium/%.o,$(SODIUM_SOURCES)) $(patsubst %.c,$(BUILD)/$(1)/nanopb/%.o,$(NANOPB_SOURCES))

NATIVE_CORE := $(call objects,native,$(CORE_SOURCES) hal/sodium.c) $(call third_objects,native)
NATIVE_BOARD := $(call objects,native,$(filter-out hal/sodium.c,$(BOARD_SOURCES)) $(wildcard hal/posix/*.c))
M4_OBJECTS := $(call objects,m4,$(CORE_SOURCES) $(BOARD_SOURCES) $(wildcard hal/mps2/*.c) main/mps2.c) $(call third_objects,m4)

$(BUILD)/native/sodium/%.o: $(SODIUM)/%.c $(SODIUM_VERSION_H)
	@mkdir -p $(@D)
	$(Q)$(CC_NATIVE) $(NATIVE_SODIUM) $(SODIUM_FLAGS) -c $< -o $@
$(BUILD)/native/nanopb/%.o: $(NANOPB)/%.c
	@mkdir -p $(@D)
	$(Q)$(CC_NATIVE) $(NATIVE) -c $< -o $@
# The generated code is not ours to warn about.
$(BUILD)/native/gen/%.o: gen/%.c $(SODIUM_VERSION_H)
	@mkdir -p $(@D)
	$(Q)$(CC_NATIVE) $(NATIVE) $(INCLUDE) -MMD -MP -c $< -o $@
$(BUILD)/native/%.o: %.c $(SODIUM_VERSION_H)
	@mkdir -p $(@D)
	$(Q)$(CC_NATIVE) $(NATIVE) $(WARN) $(INCLUDE) -MMD -MP -c $< -o $@

$(BUILD)/m4/sodium/%.o: $(SODIUM)/%.c $(SODIUM_VERSION_H)
	@mkdir -p $(@D)
	$(Q)$(CC_M4) $(M4) $(SODIUM_FLAGS) -c $< -o $@
$(BUILD)/m4/nanopb/%.o: $(NANOPB)/%.c
	@mkdir -p $(@D)
	$(Q)$(CC_M4) $(M4) -c $< -o $@
$(BUILD)/m4/gen/%.o: gen/%.c $(SODIUM_VERSION_H)
	@mkdir -p $(@D)
	$(Q)$(CC_M4) $(M4) $(INCLUDE) -MMD -MP -c $< -o $@
$(BUILD)/m4/%.o: %.c $(SODIUM_VERSION_H)
	@mkdir -p $(@D)
	$(Q)$(CC_M4) $(M4) $(WARN) $(INCLUDE) -MMD -MP -c $< -o $@

-include $(shell find $(BUILD) -name '*.d' 2>/dev/null)

# ---- the pin as a process, with address and undefined behaviour sanitizers

native: $(BUILD)/native/pin ## the pin as a process

$(BUILD)/native/libpin.a: $(NATIVE_CORE)
	$(Q)rm -f $@
	$(Q)ar rcsD $@ $^

$(BUILD)/native/pin: $(call objects,native,main/posix.c) $(NATIVE_BOARD) $(BUILD)/native/libpin.a
	$(Q)$(CC_NATIVE) $(NATIVE) $^ -o $@

# ---- the image for QEMU's mps2-an386

m4: $(BUILD)/m4/pin.elf $(BUILD)/m4/pin.bin ## the image

$(BUILD)/m4/pin.elf: $(M4_OBJECTS) hal/mps2/mps2.ld
	$(Q)$(CC_M4) $(M4) -nostartfiles -T hal/mps2/mps2.ld -Wl,--gc-sections -Wl,--fatal-warnings -Wl,--build-id=none \
		-Wl,-Map=$(BUILD)/m4/pin.map $(M4_OBJECTS) -o $@

$(BUILD)/m4/pin.bin: $(BUILD)/m4/pin.elf
	$(Q)$(OBJCOPY_M4) -O binary $< $@

# A part of 512 KiB flash and 64 KiB RAM is the target; the limits leave room for a Bluetooth stack. RAM holds the
# reserved stack; that it is enough is measured by painting it, see firmware/e2e.
TEXT_LIMIT := 147456
RAM_LIMIT := 49152
size: $(BUILD)/m4/pin.elf ## what the image takes, checked against the limits
	@$(SIZE_M4) -A $< | awk -v text_limit=$(TEXT_LIMIT) -v ram_limit=$(RAM_LIMIT) ' \
		$$1 ~ /^\.(text|rodata|ARM\.exidx|data)$$/ { text += $$2 } \
		$$1 ~ /^\.(data|bss|stack)$$/ { ram += $$2 } \
		$$1 == ".stack" { stack = $$2 } \
		END { printf "text %d of %d bytes; RAM %d of %d bytes, %d of them reserved for the stack\n", text, text_limit, ram, ram_limit, stack; \
			if (text >= text_limit || ram >= ram_limit) { print "over the limit"; exit 1 } }'

# Twice from scratch, in two places of different names.
reproducible: $(FETCHED) ## the image is the same, wherever it is built
	@set -e; sums=; for at in $(BUILD)/reproducible/one $(BUILD)/reproducible/another/place; do \
		rm -rf $$at && mkdir -p $$at/build && cp -a Makefile *.mk third_party.lock fetch.sh core gen hal main $$at/; \
		cp -a $(BUILD)/third_party $$at/build/; \
		$(MAKE) -s -C $$at m4 >/dev/null; \
		sum=$$(sha256sum <$$at/build/m4/pin.bin); echo "$$sum $$at"; sums="$$sums $$sum"; \
	done; set -- $$sums; test "$$1" = "$$3" || { echo "the images differ"; exit 1; }

# ---- builds from a release's sources, for e2e/released_test.go. The stem is the release's commit.

$(BUILD)/released/%/source:
	$(Q)rm -rf $@.new && mkdir -p $@.new
	$(Q)git archive $* core gen hal main | tar -x -C $@.new
	$(Q)mv $@.new $@

# The released firmware.
$(BUILD)/released/%/pin: $(BUILD)/released/%/source $(call third_objects,native)
	$(Q)$(CC_NATIVE) $(NATIVE) -O0 -I$</core -I$</hal -I$</gen $(INCLUDE) $</core/*.c $</gen/*.c $</hal/*.c $</hal/posix/*.c \
		$</main/posix.c $(filter %.o,$^) -o $@

# The released board layers with the current core.
$(BUILD)/released/%/board: $(BUILD)/released/%/source $(BUILD)/native/libpin.a
	$(Q)$(CC_NATIVE) $(NATIVE) $(WARN) -I$</hal $(INCLUDE) $</hal/*.c $</hal/posix/*.c $</main/posix.c $(filter %.a,$^) -o $@

$(BUILD)/released/%/board.elf: $(BUILD)/released/%/source $(call objects,m4,$(CORE_SOURCES)) $(call third_objects,m4)
	$(Q)$(CC_M4) $(M4) $(WARN) -I$</hal $(INCLUDE) -nostartfiles -T $</hal/mps2/mps2.ld -Wl,--gc-sections -Wl,--fatal-warnings \
		$</hal/*.c $</hal/mps2/*.c $</main/mps2.c $(filter %.o,$^) -o $@

# ---- tests

# What a test takes beside its own file and the library.
TEST_SOURCES_phone := test/fake_hal.c
TEST_SOURCES_pin := test/fake_hal.c
TEST_SOURCES_picture_cuts := test/fake_hal.c test/no_pictures.c
TEST_SOURCES_display := test/fake_hal.c
TEST_SOURCES_button := test/fake_hal.c test/no_pictures.c
TEST_SOURCES_picture_link := test/fake_hal.c test/no_pictures.c
TEST_SOURCES_hostile := test/fake_hal.c
TEST_SOURCES_lives := test/fake_hal.c test/no_pictures.c
TEST_SOURCES_bond := test/fake_hal.c test/no_pictures.c
TEST_SOURCES_stalls := test/fake_hal.c test/no_pictures.c
TEST_SOURCES_links := test/fake_hal.c test/no_pictures.c

# core-test runs clock, today and store, which sign nothing. It also runs all random meetings of tap, with a faster libsodium.
TESTS := $(filter-out clock today store,$(patsubst test/test_%.c,%,$(wildcard test/test_*.c)))
test: core-test $(addprefix run-,$(TESTS)) ## all unit tests

run-tap: export PINFOLD_RUNS ?= 500

run-%: $(BUILD)/test/test_%
	$<

lives-long: $(BUILD)/test/test_lives ## RUNS hostile lives of two pins from SEED
	PINFOLD_SEED=$(SEED) PINFOLD_RUNS=$(RUNS) $<

$(BUILD)/test/test_%: test/test_%.c test/fake_hal.c test/no_pictures.c $(BUILD)/native/libpin.a $(SODIUM_VERSION_H) hal/nor.h $(wildcard test/*.h)
	@mkdir -p $(@D)
	$(Q)$(CC_NATIVE) $(NATIVE) $(WARN) -I. $(INCLUDE) $(TEST_FLAGS_$*) $< $(TEST_SOURCES_$*) $(BUILD)/native/libpin.a -lcmocka -lm -o $@

faces: $(BUILD)/test/test_face ## pictures of the face, to look at, as build/faces/*.ppm
	@mkdir -p $(BUILD)/faces
	$< $(BUILD)/faces

$(BUILD)/m4/draw_cost.elf: $(call objects,m4,test/draw_cost.c) $(filter-out %/main/mps2.o,$(M4_OBJECTS)) hal/mps2/mps2.ld
	$(Q)$(CC_M4) $(M4) -nostartfiles -T hal/mps2/mps2.ld -Wl,--gc-sections $(filter %.o,$^) -o $@

draw-cost: $(BUILD)/m4/draw_cost.elf ## count the instructions that a frame takes under QEMU, and check their limit
	go test -v -count 1 -tags firmware ./test/drawcost

# ---- generated code

proto: ## gen/pin.pb.* of the phone link
	protoc --nanopb_out=gen --nanopb_opt=-I../proto/pinfold/pin/v1 -I ../proto/pinfold/pin/v1 pin.proto
	@! grep -n pb_callback_t gen/pin.pb.h || { echo "a field has no size in pin.options"; exit 1; }

clean:
	rm -rf $(BUILD)/native $(BUILD)/m4 $(BUILD)/test $(BUILD)/reproducible $(BUILD)/released
