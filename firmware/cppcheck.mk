# Static analysis. Every C file and header is checked, unless it is generated or listed here. Do not add files to the list.

CPPCHECK_EXEMPT := \
	core/allowance.h core/band.h core/bond.c core/bond.h core/bytes.h core/clock.c core/clock.h core/crc.c core/crc.h core/crypto.c \
	core/crypto.h core/draw.c core/draw.h core/face.c core/face.h core/frame.c core/frame.h core/glyph.c core/glyph.h core/phone.c \
	core/phone.h core/pin.c core/pin.h core/prompt.h core/shape.c core/shape.h core/statement.c core/statement.h core/steps.c \
	core/steps.h core/store.c core/store.h core/tap.c core/tap.h core/title.c core/title.h core/today.c core/today.h hal/hal.h \
	hal/inject.c hal/inject.h hal/mirror.c hal/mirror.h hal/mps2/cortex.h hal/mps2/mps2.c hal/mps2/mps2.h hal/mps2/startup.c \
	hal/mps2/uart.c hal/mps2/uart.h hal/nor.h hal/posix/flash.c hal/posix/flash.h hal/posix/link.c hal/posix/link.h \
	hal/posix/posix.c hal/posix/posix.h hal/sodium.c host/cpin/crc.c host/cpin/crypto.c host/cpin/frame.c host/cpin/statement.c \
	main/mps2.c main/posix.c test/casale_counts.h test/face_goldens.h test/fake_hal.c test/fake_hal.h test/flash.h test/model.h \
	test/no_pictures.c test/powercut.c test/random.h test/rig.h test/steps_table.c test/test_bond.c test/test_clock.c \
	test/test_draw.c test/test_face.c test/test_frame.c test/test_hostile.c test/test_links.c test/test_lives.c test/test_phone.c \
	test/test_pin.c test/test_stalls.c test/test_statement.c test/test_steps.c test/test_store.c test/test_tap.c test/test_today.c
CPPCHECK_FILES = $(filter-out $(CPPCHECK_EXEMPT),$(shell find * -name '*.c' -not -path '$(BUILD)/*' -not -path 'gen/*'))

# Headers are checked through the files that include them.
.PHONY: cppcheck
cppcheck: ## static analysis; any finding fails
	$(Q)cppcheck --quiet --error-exitcode=1 --enable=warning,style,performance,portability --std=c11 --inline-suppr \
		-DPB_PROTO_HEADER_VERSION=40 -I. -Icore -Ihal -Igen '--suppress=*:gen/*' \
		$(patsubst %,'--suppress=*:%',$(filter %.h,$(CPPCHECK_EXEMPT))) $(CPPCHECK_FILES)
